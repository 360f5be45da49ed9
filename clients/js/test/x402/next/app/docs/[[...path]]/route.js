export { fromServer as GET } from '../../../routed.js';
