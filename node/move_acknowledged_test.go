package node

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/wire"
)

// approvalOfRemoval returns the first member's approval of the removal of the second.
func (c *cluster) approvalOfRemoval() []byte {
	now := time.Now().Unix()
	approval := membership.Approval{Change: c.removing(1), Made: now, Expires: now + approvalTime}

	return membership.Sign(c.keys[0].Member, c.file.Hash(), approval).Encode()
}

// statementOnSuccessor returns the first member's statement that names a successor.
func (c *cluster) statementOnSuccessor() []byte {
	now := time.Now().Unix()
	next := succession.Successor{Name: "next", Hash: intent.Hash{1}, URL: "https://next.example", Since: now}

	return succession.Sign(c.keys[0].Member, c.file.Hash(), succession.Statement{Successor: next, Made: now}).Encode()
}

// overtakenByMove returns a backend of a node, whose first call is held after it has seen that the node is not
// retired. Meanwhile the node's whole move file is written.
func (c *cluster) overtakenByMove(i int) *backend.Backend {
	isRetired := c.nodes[i].backend.IsRetired

	cfg := c.nodes[i].backend.Config
	cfg.Metrics = metrics.New()
	cfg.IsRetired = func() bool {
		if isRetired() {
			return true
		}

		if err := move.Out(c.t.Context(), c.homeOf(i), c.file, quickSealing, new(bytes.Buffer)); err != nil {
			c.t.Fatal(err)
		}

		return false
	}

	return backend.New(cfg)
}

func TestAWriteThatAMoveOvertakesIsNotAcknowledged(t *testing.T) {
	c, a, b := started(t, 3, 0)

	_, errIntent := c.overtakenByMove(0).Submit(t.Context(), []*intent.Signed{c.pay(a, b, 10)})
	_, errApproval := c.overtakenByMove(1).Approve(t.Context(), c.approvalOfRemoval())
	_, errStatement := c.overtakenByMove(2).NameSuccessor(t.Context(), c.statementOnSuccessor())

	for what, err := range map[string]error{"intent": errIntent, "approval": errApproval, "statement": errStatement} {
		if !errors.Is(err, wire.ErrNotReady) {
			t.Errorf("%s: got %v, want %v", what, err, wire.ErrNotReady)
		}
	}
}

func TestApprovalsAndStatementsMoveWithTheirNode(t *testing.T) {
	inBothScopes(t, func(t *testing.T, withHistory bool) {
		c, _, _ := started(t, 2, 0)
		c.halt(1) // No peer can bring them back.

		_, errApproval := c.nodes[0].backend.Approve(t.Context(), c.approvalOfRemoval())
		_, errStatement := c.nodes[0].backend.NameSuccessor(t.Context(), c.statementOnSuccessor())

		if err := errors.Join(errApproval, errStatement); err != nil {
			t.Fatal(err)
		}

		c.moveHome(0, false, withHistory)

		disk, err := membership.OpenDisk(c.nodes[0].store)
		if err != nil {
			t.Fatal(err)
		}

		approvals := 0
		err = disk.Load(func(_, _ []byte) bool {
			approvals++

			return true
		})

		statements := len(c.nodes[0].successor.All(c.file.Members))
		if err != nil || approvals != 1 || statements != 1 {
			t.Errorf("got %d approvals, %v and %d statements, want one of each", approvals, err, statements)
		}
	})
}
