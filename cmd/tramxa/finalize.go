package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tramxa/appliance/lib/hint"
	"tramxa/appliance/lib/i18n"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/localui/stationpages/pagekit"
	"tramxa/service/installdir"
	"tramxa/service/node/cliout"
	"tramxa/service/node/config"
	"tramxa/service/node/control"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/station"
	"tramxa/service/update"
)

// finalizeNext holds the text in 'station status' for each step that finalizing may be waiting for.
var finalizeNext = map[pagekit.FinalizeState]string{
	pagekit.FinalizeTrial:   "the version on trial to be confirmed, then 'tramxa update finalize'",
	pagekit.FinalizeContact: "a contact with the hub",
	pagekit.FinalizeHub:     "the hub's operator to run 'tramxa hub finalize'",
	pagekit.FinalizeReady:   "'tramxa update finalize'",
}

// finalizeFlags are the flags of 'update finalize' and 'hub finalize'.
type finalizeFlags struct {
	to       *string
	stations *bool
	asJSON   *bool
}

func newFinalizeFlags(f *pflag.FlagSet) finalizeFlags {
	return finalizeFlags{
		to:       f.String("to", "", "folder for the backup (default: before-level-N next to the nightly backups)"),
		stations: f.Bool("stations", false, "on a hub: also tell all stations to finalize"),
		asJSON:   jsonFlag(f),
	}
}

func updateFinalizeCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("finalize", "Take a verified backup, give up rollback and enable the new features")
	cmd.Long = `Finalize the hub before its stations.`
	opts := newFinalizeFlags(f)
	baseDir := baseFlag(f)
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		base := installdir.Base(*baseDir)
		if _, err := os.Stat(filepath.Join(base.Hub(), config.FileName)); err == nil {
			return opts.finalizeHub(ctx, base.Hub(), std)
		}
		if _, err := os.Stat(base.Station()); err != nil {
			return hint.Wrap(fmt.Errorf("no installed station or hub: %w", err), "name its directory with --base; a program that is run by hand needs no finalizing")
		}
		if *opts.stations {
			return cliout.Usagef("--stations applies only to a hub")
		}
		if err := hubnode.BecomeOwner(*baseDir); err != nil {
			return err
		}
		if config.IsDistrict(base.Station()) {
			return finalizeDistrict(base, *opts.asJSON, std.Out)
		}
		return nodecli.WithStation(ctx, base.Station(), std, func(c *control.Client) error {
			return postFinalize(ctx, opts, c, std.Out, func(a station.FinalizeResponse) {
				showFinalized(std.Out, a.Level, a.Backup)
				if a.Level < a.Newest {
					printBoth(std.Out, i18n.Text{
						Vi: fmt.Sprintf("Mức %d còn chờ máy chủ tỉnh. Khi tỉnh hoàn tất, hãy làm lại.", a.Newest),
						En: fmt.Sprintf("level %d waits for the province's hub; finalize again after it.", a.Newest)})
				}
			})
		})
	})
}

func hubFinalizeCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("finalize", "Back up, give up rollback and raise the data level", "--stations --dir hub")
	cmd.Long = `Update all nodes first.`
	opts := newFinalizeFlags(f)
	dir := nodecli.DirFlag(f, "hub node")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return opts.finalizeHub(ctx, *dir, std)
	})
}

func (f finalizeFlags) finalizeHub(ctx context.Context, dir string, std cliout.Stdio) error {
	return nodecli.WithHub(ctx, dir, func(c *control.Client) error {
		return postFinalize(ctx, f, c, std.Out, func(a hubnode.FinalizeResponse) {
			showFinalized(std.Out, a.InForce, a.Backup)
			next := i18n.Text{Vi: "Các trạm đã cập nhật giờ có thể hoàn tất. Thêm --stations để các trạm tự làm.",
				En: "updated stations can be finalized now; add --stations to order all of them to do so."}
			if a.Ordered >= a.InForce {
				next = i18n.Text{Vi: "Đã yêu cầu các trạm: trạm nào đã cập nhật sẽ tự hoàn tất ở lần liên lạc tới.",
					En: "the stations are ordered to finalize; each updated station does so at its next contact."}
			}
			printBoth(std.Out, next)
		})
	})
}

func postFinalize[T any](ctx context.Context, f finalizeFlags, c *control.Client, out io.Writer, show func(T)) error {
	q := url.Values{"stations": {strconv.FormatBool(*f.stations)}}
	if *f.to != "" {
		to, err := filepath.Abs(*f.to)
		if err != nil {
			return err
		}
		q.Set("to", to)
	}
	return nodecli.CallAndShow(ctx, c, http.MethodPost, "/v1/finalize", q, nil, *f.asJSON, out, func(_ io.Writer, a T) error {
		show(a)
		return nil
	})
}

func showFinalized(w io.Writer, level uint8, backup string) {
	if backup != "" {
		fmt.Fprintf(w, "bản sao lưu đã kiểm tra / verified backup: %s\n", backup)
	}
	printBoth(w, i18n.Text{Vi: fmt.Sprintf("Đã hoàn tất cập nhật: mức dữ liệu %d.", level), En: fmt.Sprintf("the update is finalized: data level %d.", level)})
}

// showFinalizeNext prints a reminder if an update is confirmed but not yet finalized.
func showFinalizeNext(w io.Writer, st update.Status) {
	if st.Trial == nil && st.Level < st.Current.Formats.Writes {
		printBoth(w, i18n.Text{
			Vi: fmt.Sprintf("Chức năng mới (mức dữ liệu %d) còn chờ bước hoàn tất, ở tỉnh trước, ở trạm sau: tramxa update finalize", st.Current.Formats.Writes),
			En: fmt.Sprintf("new features (data level %d) wait for the finalize step, first at the hub, then at its stations: tramxa update finalize", st.Current.Formats.Writes)})
	}
}
