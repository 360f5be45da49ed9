package akash

import "testing"

// TestAPlanKnowsOfALostAnswer: Run would look for the deployment before it makes another, and Plan tells so.
func TestAPlanKnowsOfALostAnswer(t *testing.T) {
	w := newWorld(t)
	d := w.deployer(w.file())
	p, err := d.Plan(t.Context())
	if err != nil || p.Lost || p.DSeq != "" {
		t.Errorf("a new home: got %+v, %v; want a deployment to be made", p, err)
	}

	s := &State{API: d.Console.base, Stage: stageCreating, SDL: d.SDL}
	if err := s.save(d.Home); err != nil {
		t.Fatal(err)
	}
	if p, err = d.Plan(t.Context()); err != nil || !p.Lost {
		t.Errorf("a creation without an answer: got %+v, %v; want it to be looked for", p, err)
	}
	if n := len(w.server.Deployments()); n != 0 {
		t.Errorf("%d deployments, want 0", n)
	}
}
