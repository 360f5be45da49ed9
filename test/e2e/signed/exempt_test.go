package signed

// exempt has patterns of the types that are not walked, each with the reason.
var exempt = map[string]string{
	`agreement\.wireRecord`:                        ownDisk,
	`chain/internal/settling\.(kept\w+|sent)`:      ownDisk,
	`chain/vault\.(followState|kept\w+)`:           ownDisk,
	`chain/internal/watching\.kept\w+`:             ownDisk,
	`chain/wallet\.notes`:                          ownDisk,
	`cli/internal/akashkeys\.files`:                computes,
	`node/statesync/movefile\.\w+`:                 ownDisk,
	`clients/go\.mark`:                             ownDisk,
	`node/history/archive\.Published`:              ownDisk,
	`node/(earnings|mempool|records)\.\w+`:         ownDisk,
	`node/statesync/move/unsettled\.\w+`:           ownDisk,
	`storage/pinning\.remotePin`:                   ownDisk,
	`chain/internal/settling\.planner`:             computes,
	`chain/wallet\.Client`:                         computes,
	`sheets/clearing\.\w+`:                         computes,
	`cli/internal/execkey\.Key`:                    computes,
	`clients/go/peers\.Peers`:                      computes,
	`leader\.SecretKey`:                            computes,
	`ledger\.(Tree|batchEvaluation|lattice)`:       computes,
	`netting\.Engine`:                              computes,
	`network\.rest\w*`:                             computes,
	`node/consensus\.catchUp`:                      computes,
	`node/consensus/sigcache\.Cache`:               computes,
	`storage/pinning\.client`:                      computes,
	`node/history/archive\.(Info|Peer)`:            hints,
	`node/backend/health\.paysAnswer`:              hints,
	`node/gossip\.(\w+Request|(has|pool)Response)`: hints,
	`node/statesync/cutoffs\.\w+`:                  hints,
	`p2p\.(Versions|handshake)`:                    hints,
	`wire\.SignedCatalogue`:                        hints,
	`wire\.(Round|CertifiedSlice|Vote)`:            hints,
	`(clients/go|wire)\.(Acceptance|Evidence)`:     carries,
	`wire\.(Listed|Shared)\w+`:                     "a client joins these parts into a status, whose proofs are walked",
	`node/history/archive\.encodedRoot`:            carries,
	`node/gossip\.(SyncResponse|wireEvent)`:        carries,
	`node/committee/membership\.wireApprovals`:     carries,
	`node/committee/succession\.wireStatements`:    carries,
	`node/api/signin\.\w+|wire\.SignIn`:            "the node compares the signed text as a whole with one of its own",
	`clients/go\.Lot`:                              "TestNoCharacterOfALotOrABidCanChange alters its link",
	`akash(/practice)?\.\w+`:                       "Akash's formats, which are not those of a network",
	`agreement/(agreementtest|sim)\.\w+`:           forTests,
	`chain/localnet(/bank)?\.\w+`:                  forTests,
	`test/sim/enginesim\.\w+`:                      forTests,
	`(cmd/release|testnet/tour|tools/peer)\.\w+`:   forTests,
}

const (
	ownDisk  = "it is read only from the operator's own files"
	computes = "it hashes or verifies, and is never decoded"
	hints    = "all its fields are hints; docs/spec/streams.md and answers.md list them"
	carries  = "it carries a type that is walked; docs/spec/streams.md and answers.md list its other fields as hints"
	forTests = "it belongs to a test or a tool"
)
