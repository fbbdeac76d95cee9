package main

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"
)

const bucketsPerLog, maxInFlight = 200, 10000

// histogram, closedLoop and openLoop match the C# classes in the Workload folder.
type histogram struct {
	counts [4096]int64
	failed int64
}

func (h *histogram) add(latency time.Duration, succeeded bool) {
	if !succeeded {
		atomic.AddInt64(&h.failed, 1)
		return
	}

	bucket := math.Log(1+float64(latency.Nanoseconds())/1000) * bucketsPerLog
	atomic.AddInt64(&h.counts[int(math.Min(bucket, float64(len(h.counts)-1)))], 1)
}

func (h *histogram) summarize(began time.Time) string {
	var total int64
	for _, count := range h.counts {
		total += count
	}

	percentile := func(share float64) float64 {
		bucket := 0
		for seen := h.counts[0]; float64(seen) < float64(total)*share; seen += h.counts[bucket] {
			bucket++
		}

		return math.Exp((float64(bucket)+0.5)/bucketsPerLog) - 1
	}
	return fmt.Sprint(total, time.Since(began).Seconds(), percentile(0.5), percentile(0.99), h.failed)
}

func closedLoop(request func() bool, inFlight int, duration time.Duration) string {
	var latencies histogram
	var clients sync.WaitGroup
	began := time.Now()
	clients.Add(inFlight)
	for i := 0; i < inFlight; i++ {
		go func() {
			defer clients.Done()
			for now, succeeded := time.Since(began), true; succeeded && now < duration; {
				sent := now
				succeeded = request()
				now = time.Since(began)
				latencies.add(now-sent, succeeded)
			}
		}()
	}

	clients.Wait()
	return latencies.summarize(began)
}

func openLoop(request func() bool, perSecond int, duration time.Duration) string {
	var latencies histogram
	var inFlight int64
	began := time.Now()
	for sent := 0; time.Since(began) < duration; {
		due := time.Duration(sent) * time.Second / time.Duration(perSecond)
		if due > time.Since(began) || atomic.LoadInt64(&inFlight) >= maxInFlight {
			time.Sleep(time.Millisecond)
			continue
		}

		sent++
		atomic.AddInt64(&inFlight, 1)
		go func() {
			succeeded := request()
			latencies.add(time.Since(began)-due, succeeded)
			atomic.AddInt64(&inFlight, -1)
		}()
	}

	for atomic.LoadInt64(&inFlight) > 0 {
		time.Sleep(time.Millisecond)
	}

	return latencies.summarize(began)
}
