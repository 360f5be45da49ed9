package hostile

import (
	"context"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/clients/go/peers"
)

// crowdSize is how many wallets one peer runs. Five crowds are as many as a node takes connections.
const crowdSize = 32

// walletCrowds starts wallets, and lets them ask for the status in turn. One that a node has closed dials again.
func walletCrowds(p *Peer) attack {
	var crowd []*peers.Peers

	turn := 0

	return func(ctx context.Context, _ []peer.ID) error {
		if len(crowd) < crowdSize {
			wallet, err := peers.Connect(ctx, p.cfg.File)
			if err != nil {
				return err
			}

			crowd = append(crowd, wallet)

			p.wg.Go(func() {
				<-ctx.Done()

				_ = wallet.Close()
			})
		}

		turn++
		_, err := crowd[turn%len(crowd)].Client().Status(ctx)

		return err
	}
}
