// Package meeting carries a founding ceremony over libp2p. The first founder is the [Host], and each of the
// others a [Guest] that polls it. docs/spec/founding.md has the messages.
//
//  1. A guest sends its card, and a commitment to a random nonce. The host's user accepts or refuses it.
//  2. The host sends all guests the draft, with every founder's commitment.
//  3. Each guest reveals its nonce, and gets those of the others. The draft and the nonces make the code.
//  4. The users compare the code by voice, and each guest sends its signature if its user agrees.
//  5. The host sends all signatures. Each guest adds them to the draft that it has signed.
//
// No founder trusts the host. A guest reveals its nonce only once its draft and all commitments are fixed, so
// a host that shows two guests different drafts cannot search for two with the same code.
package meeting
