package store_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"tramxa/appliance/population"
	"tramxa/appliance/register"
	"tramxa/appliance/reporting/report"
	"tramxa/appliance/store"
)

// ward is the child process: a day's work at a station with a large register.
func ward(dir, keys string) error {
	ctx := context.Background()
	step := stepper()
	s, err := store.Open(ctx, store.Options{Dir: dir, KeyFile: keys, Reserve: 1, Ballast: -1})
	if err != nil {
		return err
	}
	step("start")
	var houses []population.ID
	err = s.View(ctx, func(v *register.View) error {
		for _, text := range []string{"nguyen van hung", "Nguyễn Thị Hường", "le thi lan 1984", "hung", "ng", "hộ 12", "xyz"} {
			hits, _, err := v.Search(register.Query{Text: text})
			if err != nil {
				return err
			}
			step(fmt.Sprintf("search %q, %d hits", text, len(hits)))
			for _, h := range hits {
				if h.Household != nil {
					houses = append(houses, h.Household.ID)
				}
			}
		}
		for _, id := range houses {
			for _, p := range v.Members(id) {
				if v.Person(p) == nil {
					return fmt.Errorf("a member of household %v is not there", id)
				}
			}
		}
		step(fmt.Sprintf("%d households with their members", len(houses)))
		_, err := report.Compute(v, report.Options{From: population.MonthPeriod(2026, 3)})
		step("month")
		return err
	})
	if err != nil {
		return err
	}
	for n := range uint64(20) {
		if _, err := save(s, 9, n+1); err != nil {
			return err
		}
	}
	step("20 saves")
	if err := s.Checkpoint(ctx); err != nil {
		return err
	}
	step("checkpoint")
	if _, err := s.Verify(ctx, nil); err != nil {
		return err
	}
	step("the night's proof")
	if err := s.Close(); err != nil {
		return err
	}
	step("stop")
	fmt.Println("peak", peak())
	os.Exit(0)
	return nil
}

// stepper returns a function that prints each step's wall and CPU time.
func stepper() func(what string) {
	wall, cpu := time.Now(), processors()
	return func(what string) {
		fmt.Printf("%8.1f ms, %8.1f ms CPU, resident %s MB: %s\n", float64(time.Since(wall).Microseconds())/1000, float64((processors()-cpu).Microseconds())/1000, resident(), what)
		wall, cpu = time.Now(), processors()
	}
}

// processors returns this process's CPU time, to a hundredth of a second.
func processors() time.Duration {
	b, _ := os.ReadFile("/proc/self/stat")
	_, rest, _ := strings.Cut(string(b), ") ")
	fields := append(strings.Fields(rest), make([]string, 13)...)
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// peak is the most memory that was ever resident, in MB.
func peak() int {
	b, _ := os.ReadFile("/proc/self/status")
	fields := strings.Fields(string(b))
	kb, _ := strconv.Atoi(fields[slices.Index(fields, "VmHWM:")+1])
	return kb >> 10
}
