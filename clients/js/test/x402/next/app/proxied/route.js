import { answer } from '../../../shop.js';

export const GET = (request) => answer(request.nextUrl.pathname);
