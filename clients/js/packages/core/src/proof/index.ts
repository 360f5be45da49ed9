/** Checks of files that people hand on: receipts and exported batches. They need nothing but the network file. */
export { maxProofBytes, proofSteps, verifyProof } from './verify.js';
export type { ProofOptions, ProofProgress, ProofReport } from './verify.js';
