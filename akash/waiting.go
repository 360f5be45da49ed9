package akash

import "context"

// WaitingNodes returns the services of the account's nodes that wait for keys, by the numbers of their deployments.
// It leaves out a deployment whose file the Console does not keep.
func (c *Console) WaitingNodes(ctx context.Context) (map[string]Service, error) {
	all, err := c.Deployments(ctx)
	if err != nil {
		return nil, err
	}

	waiting := map[string]Service{}

	for _, listed := range all {
		if listed.ActiveLease() == nil {
			continue
		}

		info, err := c.Deployment(ctx, listed.Deployment.ID.DSeq)
		if err != nil {
			return nil, err
		}

		if svc, isWaiting := c.waitingNode(ctx, info); isWaiting {
			waiting[info.Deployment.ID.DSeq] = svc
		}
	}

	return waiting, nil
}

// waitingNode returns the service of a deployment, if that is a node that waits for keys.
func (c *Console) waitingNode(ctx context.Context, info *DeploymentInfo) (svc Service, isWaiting bool) {
	if info.Stored == nil {
		return svc, false
	}

	s := &State{SDL: info.Stored.SDL}

	_, svc, err := s.service()
	if err != nil || !svc.AwaitsKeys() || svc.RunsTestnet() { // The account may run other programs too.
		return svc, false
	}

	return svc, c.Health(ctx, s, info).Condition == AwaitingKeys
}
