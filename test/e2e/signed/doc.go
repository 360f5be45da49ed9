// Package signed has no code. Its test alters every field of everything signed or hashed that a node or a client
// decodes, and requires that each variant is refused or means the same as the original.
//
// The test finds the types in the source. A new one needs a form with a true sample, or an entry in exempt that says
// why no field of it is believed on the strength of a signature or a hash.
package signed
