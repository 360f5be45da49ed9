export { createPayer } from './payer.js';
export type { Payer, PayerConfig } from './payer.js';
export { createSeller } from './seller.js';
export type { Seller, SellerConfig } from './seller.js';
export type { KeptAnswer, PaidRequest } from './sales.js';
export { createMemorySellerStore, openSellerStore } from './store.js';
export type { SellerStore } from './store.js';
export type { VoidSale } from './voids.js';
export { PaymentError, maxAnswerBytes, maxHeaderBytes } from './wire.js';
