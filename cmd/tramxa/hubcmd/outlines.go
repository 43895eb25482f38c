package hubcmd

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"tramxa/appliance/reporting/geo"
	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/control"
)

func Outlines(std cliout.Stdio) *cobra.Command {
	cmd, f := cli.New("outlines FILE...", "Add communes' outlines to the map from GeoJSON or TopoJSON files, folders or zip archives",
		"xa.geojson --dir hub", "ranh-gioi/ --dir hub")
	c, q := nodecli.NewHubCall(f, std), figureFlags(f, "borders")
	return cli.Run(cmd, func(ctx context.Context, args []string) error {
		if info, err := os.Stat(args[0]); len(args) == 1 && (err != nil || !info.IsDir()) {
			q.Set("name", filepath.Base(args[0]))
			return c.SendFile(ctx, "/v1/outlines", q, args[0])
		}
		archive, err := zipOutlines(args)
		if err != nil {
			return err
		}
		return c.With(ctx, func(node *control.Client) error {
			return node.Call(ctx, http.MethodPost, "/v1/outlines", q, archive, c.Out)
		})
	})
}

// zipOutlines packs the named files, and the map files in and below the named folders.
func zipOutlines(names []string) (*bytes.Buffer, error) {
	var archive bytes.Buffer
	z, files := zip.NewWriter(&archive), 0
	for _, root := range names {
		info, err := os.Stat(root)
		if err != nil {
			return nil, err
		}
		if info.IsDir() {
			root += string(filepath.Separator) // follows a symbolic link
		}
		err = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || info.IsDir() && !geo.IsMapFile(d.Name()) {
				return err
			}
			if files++; archive.Len() > geo.MaxFile {
				return geo.ErrLarge
			}
			return addToZip(z, name)
		})
		if err != nil {
			return nil, err
		}
	}
	if files == 0 {
		return nil, cliout.Usagef("the folder has no .geojson, .topojson, .json or .zip file")
	}
	return &archive, z.Close()
}

func addToZip(z *zip.Writer, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if name = filepath.Base(name); !geo.IsMapFile(name) {
		name += ".json" // the hub ignores an archive's other files
	}
	w, err := z.Create(name)
	if err == nil {
		_, err = io.Copy(w, io.LimitReader(f, geo.MaxFile+1))
	}
	return err
}
