package main

import (
	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/hubcmd"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/node/cliout"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/op"
)

func hubCommand(std cliout.Stdio) *cobra.Command {
	of := func(o op.Op) *cobra.Command { return nodecli.Command(o, std, "hub node", nodecli.HubOpener) }
	return cli.Group("hub", "Run and manage the province's hub",
		hubcmd.Init(std), hubcmd.Run(std), hubcmd.Status(std), hubcmd.Pages(std),
		hubcmd.ACME(std), hubcmd.Member(std), clockCommand("hub", std, nodecli.WithHub), hubcmd.Metrics(std),
		hubcmd.Alerts(std), hubcmd.Backup(std), hubcmd.Restore(std), hubcmd.Access(std),
		hubcmd.Release(std), hubFinalizeCommand(std), nodecli.Operator(std, "hub", nodecli.HubOpener), nodecli.Audit(std, "hub", nodecli.HubOpener),
		hubcmd.Units(std), hubcmd.Borders(std), hubcmd.Invite(std), hubcmd.Station(std),
		hubcmd.Stations(std), hubcmd.Districts(std), hubcmd.Notice(std), hubCircularCommand(std), hubcmd.Signers(std),
		hubcmd.Hub.Board(std), of(hubnode.Remind), of(hubnode.Deadline), of(hubnode.Signed),
		hubcmd.Hub.Report(std), hubcmd.Moves(std), hubcmd.Movers(std), hubcmd.Hub.Figures(std), hubQueryCommand(std),
		hubcmd.Measures(std), hubcmd.Hub.Forecast(std), hubcmd.Hub.Yearbook(std), hubcmd.Outlines(std), hubcmd.Token(std),
		hubcmd.OpenData(std), hubcmd.DHIS2(std), hubcmd.Feed(std),
		hubcmd.Sample(std), hubcmd.Quality(std), hubcmd.Programme(std))
}
