// Package records stores a node's data besides the replicated state: decided rounds with their certificates, the outcomes of intents, the
// changes of balances, evidence against members, and the vote log.
//
// Data belongs here if it must survive a restart and other nodes do not have to agree on it. The package reads and writes buckets of
// package storage and knows the types of intent, ledger and agreement. It imports no network, no chain client and no other part
// of the node but the names of package outcome; it decides nothing.
//
// # Layout
//
// store.go lists the keys. Integers are big-endian, and rounds, their bodies (body.go) and cutoffs are CBOR. Releases
// before 0.4.0 stored a key per intent, wallet and balance ('s', 'w' and 'b'). Dropped intents still have one each.
// The history of any later height is three sorted tables, and a fourth that heights of 0.11.0 and earlier lack:
//
//   - Outcomes, by id: id, received i64 in unix milliseconds, place in the bundle u32, and the bundle's binary CID.
//   - Wallets, by the whole row: a wallet that signed or is paid, and the index of the leaf u32.
//   - Balances, by mint and entry: mint, entry u32, opening u64, closing u64, and deposited, withdrawn and earned as
//     i128, all in base units.
//   - Traits, in the order of the leaves and without a sort key: the number of the kind u8, and the CRC-32 of the
//     signing wallet, of the named address, of the memo, and of a payment's mint (traits.go).
//
// Their pages have 205, 456, 164 and 964 rows, and the last one also the rest. For each table in turn, the head has the
// number of rows as u32, and then the sort key of each page's first row, or the rows themselves if there are at most
// 32. The head is part of the one durable write that settles a height. Pages and bodies are written with it or before
// it, and count only once a head or a round leads to them. Pruning deletes a head and its pages in one write.
//
// A row of the index (index.go) is a subject and a height of 48 bits each. A run (run.go) has pages of 1,366 rows, and
// a descriptor with its first height, last height and number of rows, each u64. merge.go says when runs are merged.
// The indexes of wallets (walletindex.go) and of traits (traitindex.go) have runs of the same form.
package records
