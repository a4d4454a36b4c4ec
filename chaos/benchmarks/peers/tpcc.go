// Runs the TPC-C of go-tpc, whose schema, rows, transactions and checks it leaves unchanged.
//
//	tpcc prepare WAREHOUSES SERVER DIR [TABLE]     creates the tables, and writes their rows to DIR as CSV
//	tpcc run WAREHOUSES SERVER HOME TERMINALS WARM_SECONDS SECONDS PAUSE_MILLIS
//	tpcc check WAREHOUSES SERVER HOME
//
// In TPC-C a terminal belongs to one warehouse, its home. go-tpc draws a warehouse for each transaction,
// so this program drops the transactions of other warehouses before they send anything.
package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lib/pq"
	"github.com/pingcap/go-tpc/tpcc"
)

func main() {
	config := tpcc.Config{Driver: "postgres", DBName: "tpcc", Threads: 1, Parts: 1,
		PartitionType: tpcc.PartitionTypeHash, Warehouses: number(2), MaxMeasureLatency: time.Minute}
	server := must(pq.NewConnector(os.Args[3]))
	switch os.Args[1] {
	case "prepare":
		config.OutputDir, config.SpecifiedTables = os.Args[4], strings.Join(os.Args[5:], ",")
		work := must(tpcc.NewCSVWorkloader(sql.OpenDB(server), &config))
		thread := work.InitThread(context.Background(), 0)
		require(work.Prepare(thread, 0))
		work.CleanupThread(thread, 0)
	case "run":
		run(config, server)
	case "check":
		config.Threads = config.Warehouses // Each thread checks one warehouse.
		work := must(tpcc.NewWorkloader(sql.OpenDB(server), &config))
		require(work.Check(work.InitThread(context.Background(), 0), number(4)-1))
	default:
		log.Fatal("the commands are prepare, run and check")
	}
}

// run prints a line for each kind of transaction: its name, count, p50 and p95 in ms.
func run(config tpcc.Config, server driver.Connector) {
	from := time.Now().Add(time.Duration(number(6)) * time.Second)
	until := from.Add(time.Duration(number(7)) * time.Second)
	millis := map[string][]float64{}
	var guard sync.Mutex
	var terminals sync.WaitGroup
	for range number(5) {
		own := &terminal{Connector: server, home: int64(number(4))}
		work := must(tpcc.NewWorkloader(sql.OpenDB(own), &config))
		terminals.Go(func() {
			thread := work.InitThread(context.Background(), 0)
			for time.Now().Before(until) {
				own.isDropped = false
				err := work.Run(thread, 0)
				if own.isDropped || lacksOrder(err) {
					continue
				}
				kinds := []string{"all", own.kind}
				if err != nil {
					log.Print(err)
					kinds = []string{"failed"}
				}
				guard.Lock()
				for _, kind := range kinds {
					if own.begun.After(from) || err != nil {
						millis[kind] = append(millis[kind], 1000*time.Since(own.begun).Seconds())
					}
				}
				guard.Unlock()
				time.Sleep(time.Duration(number(8)) * time.Millisecond)
			}
		})
	}
	terminals.Wait()
	for kind, times := range millis {
		slices.Sort(times)
		fmt.Printf("%s %d %.1f %.1f\n", kind, len(times), times[len(times)/2], times[len(times)*95/100])
	}
}

// A terminal is one connection. It holds BEGIN back until the first statement has named the warehouse.
type terminal struct {
	driver.Connector
	driver.Conn
	home      int64
	open      driver.Tx
	begun     time.Time
	kind      string
	isDropped bool
}

func (t *terminal) Connect(ctx context.Context) (driver.Conn, error) {
	t.Conn = must(t.Connector.Connect(ctx))
	return t, nil
}

func (t *terminal) Prepare(text string) (driver.Stmt, error) {
	return statement{must(t.Conn.Prepare(text)), t, text}, nil
}

func (t *terminal) Begin() (driver.Tx, error) {
	t.open = nil
	return t, nil
}

func (t *terminal) Commit() error {
	return t.open.Commit()
}

func (t *terminal) Rollback() error {
	if t.open == nil {
		return nil
	}
	return t.open.Rollback()
}

// admit begins the transaction at its first statement, whose first integer is the warehouse.
func (t *terminal) admit(text string, values []driver.Value) error {
	if t.open != nil {
		return nil
	}
	isInteger := func(value driver.Value) bool { _, is := value.(int64); return is }
	if t.isDropped = values[slices.IndexFunc(values, isInteger)] != t.home; t.isDropped {
		return errors.New("another warehouse")
	}
	t.begun, t.kind = time.Now(), "other"
	if strings.HasPrefix(text, "SELECT c_discount") {
		t.kind = "new-order"
	} else if strings.HasPrefix(text, "UPDATE district") {
		t.kind = "payment"
	}
	t.open = must(t.Conn.Begin())
	return nil
}

type statement struct {
	driver.Stmt
	terminal *terminal
	text     string
}

func (s statement) Exec(values []driver.Value) (driver.Result, error) {
	if err := s.terminal.admit(s.text, values); err != nil {
		return nil, err
	}
	return s.Stmt.Exec(values)
}

func (s statement) Query(values []driver.Value) (driver.Rows, error) {
	if err := s.terminal.admit(s.text, values); err != nil {
		return nil, err
	}
	return s.Stmt.Query(values)
}

func number(position int) int {
	return must(strconv.Atoi(os.Args[position]))
}

func must[T any](value T, err error) T {
	require(err)
	return value
}

func require(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// lacksOrder tells whether an order-status has met a customer whose initial order ORDERS has left out.
// go-tpc keeps only the text of the error.
func lacksOrder(err error) bool {
	return err != nil && os.Getenv("ORDERS") != "" &&
		strings.HasSuffix(err.Error(), "ORDER BY o_id DESC LIMIT 1 failed "+sql.ErrNoRows.Error())
}
