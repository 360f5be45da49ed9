export { GET } from '../../../routed.js';
