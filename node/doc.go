// Package node assembles and runs a Paradox node.
//
// Package setup reads a [Config] from an operator's home, and its example runs one:
//
//	n, err := node.New(ctx, cfg)
//	if err != nil {
//		return err
//	}
//	return errors.Join(n.Run(ctx), n.Close())
//
// graph.go builds the parts in order. They are the packages below this one, except setup and doctor,
// which stand above it, and the tool move (docs/architecture.md). A node has no
// package-level state, so many can run in one process.
package node
