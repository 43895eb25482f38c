package districtcmd

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"tramxa/appliance/lib/vfs"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
	"tramxa/service/node/districtnode"
)

func exportCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("export", "Write the waiting files to a bundle that is carried to the province", "--out /media/usb/khu-vuc-3.tramxa-goi --dir district")
	c, out := nodecli.NewCall(f, std, node, opener(std)), f.String("out", "", "file to write")
	return cli.Run(cmd, func(ctx context.Context, _ []string) error {
		return download(ctx, c, http.MethodPost, "/v1/district/export", *out, "at the province: 'tramxa hub districts import'; bring its response back to 'tramxa district import'")
	})
}

func refusedCommand(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("refused", "Save or delete the files that the province has refused")
	c := nodecli.NewCall(f, std, node, opener(std))
	cli.AddSubcommand(cmd, "save FOLDER", "Write them to a folder, for 'tramxa courier import' on the station's new PC", "/media/usb --dir district",
		func(ctx context.Context, args []string) error { return saveRefused(ctx, c, args[0]) })
	c.AddOps(cmd, districtnode.DiscardCommand)
	return cmd
}

func saveRefused(ctx context.Context, c nodecli.Call, folder string) error {
	var files []districtnode.RefusedFile
	if err := c.With(ctx, func(server *control.Client) error { return server.Get(ctx, "/v1/district/refused", nil, &files) }); err != nil {
		return err
	}
	names := []string{}
	for _, file := range files {
		name := filepath.Join(folder, filepath.Base(file.Name))
		if err := vfs.WriteOutputFile(name, file.Content, 0o600); err != nil {
			return err
		}
		names = append(names, name)
	}
	if *c.JSON {
		return cliout.WriteJSON(c.Out, map[string][]string{"files": names})
	}
	for _, name := range names {
		fmt.Fprintln(c.Out, name)
	}
	_, err := fmt.Fprintf(c.Out, "saved %d files; import them in this order\n", len(names))
	return err
}
