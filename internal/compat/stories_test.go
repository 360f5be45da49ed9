//go:build compat

package compat

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

// usualSeeds is how many stories of each kind `make compat` runs.
const usualSeeds = 3

// oldestInStories is release 0.5.0. It and all later releases run the stories.
const oldestInStories = "c3f66b5"

// oldestInSlowStories is release 0.8.0, the first with stores in PostgreSQL.
const oldestInSlowStories = "208c412"

var (
	onlyKind = flag.String("kind", "", "run only the stories of these kinds, separated by commas")
	since    = flag.String("since", "", "run the stories only on this release and later ones")
	shown    = flag.Bool("show", false, "log every step of every version")
	thorough = flag.Bool("thorough", false, "also run the slow stories, which need .ci/postgres")
)

// A storyKind draws what a user does, and records each step with its true outcome. Its draws may depend only on the
// seed and on the steps that have an effect.
type storyKind struct {
	name      string
	play      func(*story)
	hasWindow bool
	// perSeed is the number of stories for each seed.
	perSeed int
	// ages is set if the first story of every third seed begins near the end of the firm's nonces.
	ages bool
	// isSlow is set if the stories mostly wait for timers. They run beside the others.
	isSlow bool
}

func storyKinds() []storyKind {
	return []storyKind{
		{name: "exports", play: planExports, perSeed: 1},
		{name: "sheets", play: paySheets, perSeed: 1, ages: true},
		{name: "invoices", play: payInvoices, perSeed: 6, ages: true},
		{name: "foreign", play: payForeignRound, perSeed: 2, ages: true},
		{name: "workbooks", play: readWorkbooks, perSeed: 1},
		{name: "recurring", play: payRecurringDebt, perSeed: 1, ages: true},
		{name: "market", play: trade, perSeed: 1},
		{name: "sellers", play: keepOffers, perSeed: 1},
		{name: "wishes", play: signWishes, perSeed: 1, ages: true},
		{name: "polling", play: pollHistory, perSeed: 1, hasWindow: true},
		{name: "spare", play: serveBesideSpare, perSeed: 1, isSlow: true},
		{name: "database", play: shareDatabase, perSeed: 1, isSlow: true},
		{name: "shop", play: sellEqualItems, perSeed: 1, isSlow: true},
		{name: "devices", play: payFromTwoDevices(commandPayer()), perSeed: 1, isSlow: true},
		{name: "devices-js", play: payFromTwoDevices(programPayer("JavaScript", "device.mjs")), perSeed: 1, isSlow: true},
		{name: "devices-py", play: payFromTwoDevices(programPayer("Python", "device.py")), perSeed: 1, isSlow: true},
	}
}

func isChosen(kind string) bool {
	return *onlyKind == "" || slices.Contains(strings.Split(*onlyKind, ","), kind)
}

// releasesSince returns the commit that begins with a prefix, and all later ones.
func releasesSince(t *testing.T, prefix string) []string {
	commits := releasedCommits(t)

	first := slices.IndexFunc(commits, func(commit string) bool { return strings.HasPrefix(commit, prefix) })
	if first < 0 {
		t.Fatalf("got the release %s, want one of releases.txt", prefix)
	}

	return commits[first:]
}

// seedsOn returns for how many seeds a version runs the stories of a kind.
func (kind storyKind) seedsOn(t *testing.T, version tree) uint64 {
	isVersion := func(commit string) bool { return strings.HasPrefix(commit, version.name) }
	isEarly := slices.ContainsFunc(releasedCommits(t), isVersion) &&
		!slices.ContainsFunc(releasesSince(t, oldestInSlowStories), isVersion)

	if !isChosen(kind.name) || (kind.isSlow && (isEarly || !*thorough)) {
		return 0
	}

	_, seeds := testseed.Bounds(t, 0, usualSeeds)

	return seeds
}

// run plays one of a seed's stories, and returns its steps.
func (kind storyKind) run(s *story, seed uint64, part int) []step {
	if kind.ages && part == 0 && seed%usualSeeds == 0 {
		s.age()
	}

	kind.play(s)

	if *shown {
		for _, seen := range s.steps {
			s.t.Logf("%s\n%sgot   %s\ntruth %v", seen.topic, seen.log, seen, seen.truth)
		}
	}

	return s.steps
}

// A transcript has the steps of one version, by story.
type transcript map[string][]step

// playStories runs all stories with the commands, nodes and clients of one version.
func playStories(t *testing.T, version tree) transcript {
	played := transcript{}

	for _, hasWindow := range []bool{false, true} {
		kinds := slices.DeleteFunc(storyKinds(), func(kind storyKind) bool {
			return kind.hasWindow != hasWindow || kind.seedsOn(t, version) == 0
		})
		if len(kinds) == 0 {
			continue
		}

		net := newStoryNetwork(t, version, hasWindow)
		maps.Copy(played, playKinds(t, net, kinds))
		net.stop(t)
	}

	return played
}

// playKinds runs the slow kinds at once, and beside them the others in turn.
func playKinds(t *testing.T, net storyNetwork, kinds []storyKind) transcript {
	var (
		group sync.WaitGroup
		mu    sync.Mutex
	)

	first, _ := testseed.Bounds(t, 0, usualSeeds)
	played := transcript{}
	keep := func(name string, steps []step) {
		mu.Lock()
		defer mu.Unlock()

		played[name] = steps
	}
	play := func(kind storyKind) {
		t.Run(kind.name, func(t *testing.T) {
			for k := range kind.seedsOn(t, net.version) {
				for part := range kind.perSeed {
					name := fmt.Sprintf("KIND=%s FIRST=%d SEEDS=1, story %d", kind.name, first+k, part+1)
					keep(name, kind.run(newStory(t, net, name), first+k, part))
				}
			}
		})
	}

	for _, kind := range kinds {
		if kind.isSlow {
			group.Go(func() { play(kind) })
		}
	}

	for _, kind := range kinds {
		if !kind.isSlow {
			play(kind)
		}
	}

	group.Wait()

	return played
}

// playSideBySide returns the transcripts of versions, by name. They run at once, since they mostly wait for heights.
func playSideBySide(t *testing.T, versions ...tree) map[string]transcript {
	var group sync.WaitGroup

	played := map[string]transcript{}

	for _, version := range versions {
		own := transcript{}
		played[version.name] = own

		group.Go(func() {
			t.Run(version.name, func(t *testing.T) { maps.Copy(own, playStories(t, version)) })
		})
	}

	group.Wait()

	if t.Failed() {
		t.FailNow()
	}

	return played
}

// A finding is a step that fails against a release.
type finding struct {
	story, release, why string
	got, want           step
}

// findBreaks compares the transcript of a tree with those of releases.
func findBreaks(t *testing.T, tree transcript, releases map[string]transcript) (findings []finding) {
	followsRelease := func(story string, k int) bool {
		for _, release := range releases {
			if k < comparableSteps(tree[story], release[story]) && tree[story][k].looksLike(release[story][k]) {
				return true
			}
		}

		return false
	}

	for _, name := range slices.Sorted(maps.Keys(releases)) {
		reasons := listedReasons(t, name)
		compared := 0

		for _, story := range slices.Sorted(maps.Keys(tree)) {
			for k := range comparableSteps(tree[story], releases[name][story]) {
				f := finding{story: story, release: name, got: tree[story][k], want: releases[name][story][k]}
				compared++

				f.why = judge(f.got, f.want, reasons[f.got.topic], followsRelease(story, k))
				if f.why != "" {
					findings = append(findings, f)
				}
			}
		}

		if compared == 0 {
			t.Fatalf("got no step to compare with %s, want some", name)
		}

		t.Logf("compared %d steps with %s", compared, name)
	}

	return findings
}

func TestStoriesEndAsWithTheReleases(t *testing.T) {
	t.Parallel()

	first, seeds := testseed.Bounds(t, 0, usualSeeds)
	t.Logf("FIRST=%d SEEDS=%d", first, seeds)

	current := buildCheckout(t)

	versions := []tree{current}
	for _, commit := range releasesSince(t, cmp.Or(*since, oldestInStories)) {
		versions = append(versions, buildRelease(t, commit))
	}

	releases := playSideBySide(t, versions...)
	played := releases[current.name]
	delete(releases, current.name)

	// A release can be too old for all the chosen kinds.
	if *onlyKind != "" {
		maps.DeleteFunc(releases, func(_ string, steps transcript) bool { return len(steps) == 0 })
	}

	if len(releases) == 0 {
		t.Fatalf("got no stories of the kind %q, want some", *onlyKind)
	}

	for _, f := range findBreaks(t, played, releases) {
		options, _, _ := strings.Cut(f.story, ",")
		t.Errorf("%s | %s | %s\n%s\n%sgot   %s\nwant  %s\ntruth %v\nreplay: make stories %s",
			f.release, f.got.topic, f.why, f.story, f.got.log, f.got, f.want, f.got.truth, options)
	}

	if first == 0 && seeds >= usualSeeds && *onlyKind == "" && *since == "" {
		t.Run("known breaks", func(t *testing.T) { wantKnownBreaks(t, releases) })
	}

	if *thorough && releases[oldestInSlowStories] != nil {
		t.Run("known breaks of 0.9.0", func(t *testing.T) { wantBreaksOfClients(t, releases) })
	}
}

// wantBreaksOfClients checks that the stories find what 0.9.0 has broken. Every seed must find it.
func wantBreaksOfClients(t *testing.T, played map[string]transcript) {
	var topics string

	for kind, broken := range map[string][]string{
		"shop":  {"equal purchases in a row"},
		"spare": {"payment beside a frozen spare", "payment beside a frozen node's client"},
		"database": {
			"read on a shared connection in JavaScript",
			"read on a shared pool in JavaScript",
			"read on a shared pool in Python",
		},
		"devices":    {"renewal after the same debt by a command"},
		"devices-py": {"renewal after the same debt in Python"},
	} {
		if isChosen(kind) {
			topics += strings.Join(broken, "\n") + "\n"
		}
	}

	wantBreaks(t, played, oldestInSlowStories, "1d72492", topics)
}

// wantKnownBreaks checks that the stories find what 0.6.0 and 0.7.0 have broken.
func wantKnownBreaks(t *testing.T, played map[string]transcript) {
	wantBreaks(t, played, oldestInStories, "393c42e", `sheet with rows that are not owed
		round after a payment with a memo
		asks of the command
		polled history
		export with interest
		export with a debt without a number
		wish in JavaScript
		wish in Python
		instalment with a reference`)
	wantBreaks(t, played, "393c42e", "e7fdcc5", `workbook with a merged sum
		buy by a kept id
		renewal of a dropped ask
		workbook with amounts as text
		excess after a foreign round`)
}

// wantBreaks puts a broken release in the tree's place. Each line of topics must have a break of the right release.
func wantBreaks(t *testing.T, played map[string]transcript, right, broken, topics string) {
	found := map[string]int{}

	for _, f := range findBreaks(t, played[broken], map[string]transcript{right: played[right]}) {
		if f.why != unlisted {
			found[f.got.topic]++
		}
	}

	t.Logf("breaks by topic: %v", found)

	for topic := range strings.Lines(topics) {
		if topic = strings.TrimSpace(topic); found[topic] == 0 {
			t.Errorf("%s: got no break, want one", topic)
		}
	}
}
