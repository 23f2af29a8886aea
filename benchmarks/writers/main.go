// Writes to a local store from several clients, each of which waits for its reply.
//
// etcd gets its official gRPC client with one shared connection, which lets it batch requests. A
// Redis port gets one connection per client. With -idle the requests need no replication or disk,
// which shows how fast this program itself can go. The result is one line of JSON.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

type writer func(key, value string) error

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func etcdWriter(address string, idle bool) writer {
	client, err := etcd.New(etcd.Config{Endpoints: []string{address}})
	check(err)
	return func(key, value string) (err error) {
		if idle {
			_, err = client.Get(context.Background(), "missing", etcd.WithSerializable())
		} else {
			_, err = client.Put(context.Background(), key, value)
		}
		return err
	}
}

func redisWriter(address string, idle bool) writer {
	connection, err := net.Dial("tcp", address)
	check(err)
	replies := bufio.NewReader(connection)
	return func(key, value string) error {
		if idle {
			fmt.Fprint(connection, "*1\r\n$4\r\nPING\r\n")
		} else {
			const set = "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n"
			fmt.Fprintf(connection, set, len(key), key, len(value), value)
		}
		reply, err := replies.ReadString('\n')
		if err == nil && reply[0] != '+' {
			return fmt.Errorf("the store replied %q", reply)
		}
		return err
	}
}

func main() {
	port := flag.Int("port", 0, "the port on 127.0.0.1")
	isEtcd := flag.Bool("etcd", false, "use gRPC instead of the Redis protocol")
	idle := flag.Bool("idle", false, "send requests that write nothing")
	clients := flag.Int("clients", 32, "concurrent clients")
	count := flag.Int64("count", 10000, "requests in total")
	flag.Parse()

	address := fmt.Sprintf("127.0.0.1:%d", *port)
	var shared writer
	if *isEtcd {
		shared = etcdWriter(address, *idle)
	}
	latencies := make([]float64, *count)
	var next atomic.Int64
	var running sync.WaitGroup
	began := time.Now()
	for range *clients {
		write := shared
		if write == nil {
			write = redisWriter(address, *idle)
		}
		running.Add(1)
		go func() {
			defer running.Done()
			for n := next.Add(1) - 1; n < *count; n = next.Add(1) - 1 {
				sent := time.Now()
				check(write(fmt.Sprintf("key%05d", n%1000), fmt.Sprintf("%064d", n)))
				latencies[n] = 1000 * time.Since(sent).Seconds()
			}
		}()
	}
	running.Wait()
	seconds := time.Since(began).Seconds()

	var used syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	slices.Sort(latencies)
	check(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"rate":   float64(*count) / seconds,
		"median": latencies[*count/2],
		"p99":    latencies[*count*99/100],
		"cores":  float64(used.Utime.Nano()+used.Stime.Nano()) / 1e9 / seconds,
	}))
}
