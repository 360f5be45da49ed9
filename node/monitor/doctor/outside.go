package doctor

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/clusters"
	"github.com/phantom-paradox/paradox/chain/inspect"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
)

// endpoints returns the RPC endpoints that the node would use.
func (v *visit) endpoints() []string {
	if len(v.c.Chain.RPC) > 0 || v.file == nil {
		return v.c.Chain.RPC
	}
	return v.file.RPC
}

// hostOf returns an endpoint without its path and query, which may contain a key.
func hostOf(text string) string {
	if u, err := url.Parse(text); err == nil && u.Host != "" {
		return u.Host
	}
	return "endpoint"
}

// rpc checks that each endpoint belongs to the network's cluster, and how fast it answers.
func (v *visit) rpc(ctx context.Context) []Finding {
	const name = "rpc"
	var out []Finding
	var foreign []int // foreign has the indexes in out of the endpoints of another cluster.
	for _, text := range v.endpoints() {
		short, cancel := context.WithTimeout(ctx, rpcWait)
		began := time.Now()
		c := endpoints.Direct(text)
		genesis, err := c.GetGenesisHash(short)
		took := time.Since(began).Round(time.Millisecond)

		switch {
		case endpoints.IsRateLimit(err):
			out = append(out, fail(name, "Wait, raise the provider's plan, or name another endpoint in chain.rpc.",
				"%s is at its rate limit: %w", hostOf(text), endpoints.Explain(err, text)))
		case err != nil:
			out = append(out, fail(name, "Check chain.rpc, the provider's key, and that outbound HTTPS is allowed.",
				"%s: %w", hostOf(text), endpoints.Explain(err, text)))
		case v.file != nil && intent.Hash(genesis) != v.file.Cluster:
			foreign = append(foreign, len(out))
			out = append(out, fail(name, "Name an endpoint of the network's own cluster in chain.rpc.", "%s belongs to the cluster %s, the network to %s", hostOf(text), genesis, v.file.Cluster))

		default:
			slot, err := c.GetSlot(short, rpc.CommitmentFinalized)
			if err != nil {
				out = append(out, warn(name, "Name another endpoint besides it in chain.rpc.",
					"%s: %w", hostOf(text), endpoints.Explain(err, text)))
				break
			}
			out = append(out, ok(name, "%s answers in %s, finalised slot %d", hostOf(text), took, slot))
		}

		cancel()

		_ = c.Close() // It only closes idle connections.
	}

	if slices.ContainsFunc(out, func(f Finding) bool { return f.Status != Fail }) {
		for _, i := range foreign {
			out[i].Status = Warn
			out[i].Detail += "; a node leaves it out"
		}
	}

	switch len(out) {
	case 0:
		cluster := "the network's cluster"
		if v.file != nil {
			cluster = clusters.Describe(v.file.Cluster)
		}
		out = append(out, fail(name, "Set chain.rpc to an endpoint of "+cluster+".", "no Solana endpoint is named"))
	case 1:
		if out[0].Status == OK {
			out[0].Detail += "; it is the only one"
		}
	}

	if v.file != nil {
		left := slices.Clone(v.c.Chain.RPC)
		for _, i := range foreign {
			left = slices.DeleteFunc(left, func(text string) bool { return text == v.endpoints()[i] })
		}

		if risk := cmp.Or(v.c.EndpointRisk(v.file), v.c.WithEndpoints(left).EndpointRisk(v.file)); risk != nil {
			finding := warn("endpoints", risk.Remedy, "%s %s", risk.Field, risk.Problem)
			if v.isMember() {
				finding.Status = Fail // Its node does not start.
			}
			out = append(out, finding)
		}
	}
	return out
}

// isMember reports whether the running node is a member, or the keys of a stopped one are a founder's.
func (v *visit) isMember() bool {
	if v.status != nil {
		return v.status.Member != ""
	}
	if v.keys == nil {
		return false
	}

	public, err := v.keys.Public()
	return err == nil && network.IndexOf(v.file.Members, public.Member) >= 0
}

// chain checks the vault, the fee payer and the mints.
func (v *visit) chain(ctx context.Context) []Finding {
	const name = "chain"
	list := v.endpoints()
	if v.file == nil || len(list) == 0 {
		return nil
	}

	answer := []Finding{fail(name, "Look at the endpoints above.", "no endpoint shows the vault")}
	for _, text := range list {
		found, shown := v.chainAt(ctx, text)
		if shown {
			return found
		}
		if found != nil {
			answer = found
		}
	}
	return answer
}

// chainAt is chain at one endpoint, and reports whether that shows the vault. It has no finding if the endpoint fails
// or belongs to another cluster, which the finding about the endpoint reports.
func (v *visit) chainAt(ctx context.Context, address string) (found []Finding, shown bool) {
	const name = "chain"

	c := endpoints.Direct(address)
	defer c.Close()

	ctx, cancel := context.WithTimeout(ctx, rpcWait)
	defer cancel()
	if genesis, err := c.GetGenesisHash(ctx); err != nil || intent.Hash(genesis) != v.file.Cluster {
		return nil, false
	}

	got, _, err := chain.ReadVault(ctx, c, chain.Addresses(v.file).Vault, rpc.CommitmentFinalized)
	if err != nil {
		return nil, false
	}
	if got == nil {
		const remedy = "Wait until the founders have opened it; or chain.rpc names another cluster than they use."
		return []Finding{fail(name, remedy, "the network has no vault on this cluster yet")}, false
	}
	v.vaultHeight = got.Height
	out := []Finding{ok(name, "vault at height %d, event %d", got.Height, got.EventNumber)}
	return append(append(out, v.feePayer(ctx, c, got.Members)...), v.mints(ctx, c)...), true
}

// The balances, in lamports, below which a fee payer is low or nearly empty. A height costs a few transactions of 5,000 to 20,000 each.
const (
	feeLow  = 50_000_000
	feeNone = 2_000_000
)

// feePayer checks that a member can pay for settlements. The members are the vault's, since the network file
// knows only the founders.
func (v *visit) feePayer(ctx context.Context, c *rpc.Client, members []vault.Member) []Finding {
	const name = "fee payer"
	if v.keys == nil || !v.c.Chain.Submit {
		return nil
	}

	p, err := v.keys.Public()
	if err != nil || !slices.ContainsFunc(members, func(m vault.Member) bool { return m.Key == p.Member }) {
		return nil // an observer submits nothing
	}

	got, err := c.GetBalance(ctx, solana.PublicKey(p.FeePayer), rpc.CommitmentConfirmed)
	remedy := "Send SOL to " + p.FeePayer.String() + "."
	switch {
	case err != nil:
		return []Finding{warn(name, "Look at the endpoints above.", "its balance cannot be read")}
	case got.Value < feeNone:
		return []Finding{fail(name, remedy, "has %.9g SOL: it can submit nothing", float64(got.Value)/1e9)}
	case got.Value < feeLow:
		return []Finding{warn(name, remedy, "has %.9g SOL left", float64(got.Value)/1e9)}
	}

	return []Finding{ok(name, "has %.9g SOL", float64(got.Value)/1e9)}
}

// The place in a mint's account of its freeze authority: an option of a key, after mint authority (4 + 32), supply (8),
// decimals (1) and initialised (1).
const (
	freezeAt  = 46
	freezeEnd = freezeAt + 4 + 32
)

// mints warns of what the mints' issuers can do to the vault's token accounts, and fails for a mint that is not as the founders accepted it.
func (v *visit) mints(ctx context.Context, c *rpc.Client) []Finding {
	const name = "mints"
	const trust = "Know whom you trust with it; the network cannot change it."
	var out []Finding
	for _, m := range v.file.Mints {
		got, err := c.GetAccountInfo(ctx, solana.PublicKey(m.Mint))
		if err != nil || got.Value == nil {
			out = append(out, warn(name, "Compare the network file with the cluster.", "%s cannot be read", m.Symbol))
			continue
		}

		if err := inspect.CheckMint(&m, got.Value); err != nil {
			out = append(out, fail(name, "Tell the members and the wallets: the mint is not what the founders accepted. "+
				"Withdrawals go on as far as its issuer lets them.", "%w", err))
		}
		for _, e := range m.Accepts {
			out = append(out, warn(name, trust, "%s has the extension %s: %s", m.Symbol, e, network.Meaning(e)))
		}
		if d := got.Value.Data.GetBinary(); len(d) >= freezeEnd && binary.LittleEndian.Uint32(d[freezeAt:]) != 0 {
			holder := solana.PublicKeyFromBytes(d[freezeAt+4 : freezeEnd])
			out = append(out, warn(name, trust, "%s has a freeze authority, %s: it can stop the vault's purse", m.Symbol, holder))
		}
	}

	if len(out) == 0 {
		out = append(out, ok(name, "%d, none whose issuer can stop or take the vault's tokens", len(v.file.Mints)))
	}

	return out
}

// peers dials each bootstrap address separately.
func (v *visit) peers(ctx context.Context) []Finding {
	const name = "peers"
	if v.file == nil {
		return nil
	}

	list, failed := p2p.LookupBootstrap(ctx, append(append([]string{}, v.c.P2P.Bootstrap...), v.file.Bootstrap...))
	var own []string
	if v.keys != nil {
		list, own = v.others(list)
	}

	out := v.twins(ctx, own)
	for _, err := range failed {
		out = append(out, warn("bootstrap domain", "Check the domain and this machine's DNS, or name an address with an "+
			"IP in p2p.bootstrap.", "%w", err))
	}
	if len(list) == 0 && len(failed) == 0 {
		return append(out, warn(name, "Ask another operator of the network for an address (paradox peers prints them) and set p2p.bootstrap.", "no bootstrap address is named"))
	}

	all, err := p2p.Probe(ctx, v.file.Prefix(), "paradox/"+v.version+" doctor", list)
	if err != nil {
		return append(out, fail(name, "Fix p2p.bootstrap.", "%w", err))
	}

	answered := 0
	for _, r := range all {
		if r.Err != nil {
			out = append(out, warn(name, r.Remedy(), "%s: %v", r.Address, r.Err))
			continue
		}
		answered++
		text := fmt.Sprintf("%s: %s answers in %s", r.Address, r.Agent, r.Took.Round(time.Millisecond))
		if own := p2p.BuildVersions(); r.Speaks.Max > own.Max {
			out = append(out, warn(name, "Upgrade soon: this release is left out when that node drops the common version (docs/upgrade.md).", "%s; it speaks protocol %s, this release %s", text, r.Speaks, own))
			continue
		}
		out = append(out, ok(name, "%s", text))
	}

	if answered == 0 {
		for i := range out {
			out[i].Status = Fail
		}
		out[len(out)-1].Remedy += " None answers: allow outbound TCP and UDP, check the addresses, and ask others in the network for one that works (paradox peers prints them)."
	}

	return out
}

// others splits addresses into those of other nodes and the node's own.
func (v *visit) others(list []string) (others, own []string) {
	p, err := v.keys.Public()
	if err != nil {
		return list, nil
	}
	for _, text := range list {
		infos, err := p2p.ParseBootstrap([]string{text})
		if err == nil && infos[0].ID.String() == p.Peer {
			own = append(own, text)
		} else {
			others = append(others, text)
		}
	}
	return others, own
}

// twins checks whether a node with this home's key runs elsewhere: one answers at an address of its own, although none runs here.
func (v *visit) twins(ctx context.Context, own []string) []Finding {
	if v.status != nil || len(own) == 0 {
		return nil
	}
	all, err := p2p.Probe(ctx, v.file.Prefix(), "paradox/"+v.version+" doctor", own)
	if err != nil {
		return nil // reported by the finding about the peers
	}
	var out []Finding
	for _, r := range all {
		if r.Err == nil {
			out = append(out, fail("twin", "Stop that node before this one starts: two processes with one key contradict each other, and the committee holds it against the member.",
				"a node with this home's keys runs elsewhere: it answers at %s", r.Address))
		}
	}
	return out
}
