package testnet

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/testnet/supervise"
)

// A svmProcess is a Solana VM in a child process that is started again when it dies. Its journal brings its chain back.
type svmProcess struct {
	cfg    svm.Config
	say    func(format string, args ...any)
	server atomic.Pointer[svm.Server] // the newest

	url     string
	genesis solana.Hash

	stop context.CancelFunc // of the supervision
	kill context.CancelFunc // of the process
	done chan struct{}
}

// killWait is how long a start that is under way may go on once the VM is not wanted any more.
const killWait = 5 * time.Second

func startSVMProcess(ctx context.Context, cfg svm.Config, say func(string, ...any)) (*svmProcess, error) {
	life, kill := context.WithCancel(ctx)
	server, err := svm.Start(life, cfg)
	if err != nil {
		kill()
		return nil, err
	}
	k := &svmProcess{cfg: cfg, say: say, url: server.URL(), genesis: server.GenesisHash(), kill: kill, done: make(chan struct{})}
	k.server.Store(server)
	keeping, stop := context.WithCancel(life)
	k.stop = stop
	go func() {
		defer close(k.done)
		k.supervise(keeping, life, supervise.DefaultTiming())
	}()
	return k, nil
}

// supervise starts the process again whenever it has ended, until the supervision ends.
func (k *svmProcess) supervise(keeping, life context.Context, t supervise.Timing) {
	pause, began := backoff.Pause{First: t.Backoff, Longest: t.BackoffMax}, time.Now()
	for keeping.Err() == nil {
		select {
		case <-keeping.Done():
			return
		case <-k.server.Load().Done():
		}

		if time.Since(began) > t.Healthy {
			pause.Reset()
		}
		why := k.server.Load().Complaint()
		if why == "" {
			why = "it said nothing"
		}
		k.say("the Solana VM died (%s); starting it again in %s", why, pause.Peek())

		for pause.Wait(keeping) == nil {
			server, err := svm.Start(life, k.cfg)
			if err == nil {
				k.server.Store(server)
				break
			}
			if keeping.Err() == nil {
				k.say("the Solana VM cannot be started (%v); trying again in %s", err, pause.Peek())
			}
		}
		began = time.Now()
	}
}

func (k *svmProcess) URL() string { return k.url }

func (k *svmProcess) GenesisHash() solana.Hash { return k.genesis }

// Close ends the supervision, then the process.
func (k *svmProcess) Close() error {
	k.stop()
	timer := time.NewTimer(killWait)
	defer timer.Stop()
	select {
	case <-k.done:
	case <-timer.C:
		k.kill()
		<-k.done
	}
	err := k.server.Load().Close()
	k.kill()
	return err
}
