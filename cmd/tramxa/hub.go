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
	station := of(hubnode.StationCommand)
	cli.AllowArgFirst(station)
	return cli.Group("hub", "Run and manage the province's hub",
		hubcmd.Init(std), hubcmd.Run(std), of(hubnode.StatusCommand), hubcmd.Pages(std),
		nodecli.Strict(of(hubnode.ACMECommand)), of(hubnode.MemberCommand), of(hubnode.AddressesCommand), of(hubnode.ClockCommand), of(hubnode.MetricsCommand),
		nodecli.Strict(of(hubnode.AlertsCommand)), hubcmd.Backup(std), hubcmd.Restore(std), of(hubnode.AccessCommand),
		of(hubnode.ReleaseCommand), of(hubnode.FinalizeCommand), nodecli.Operator(std, "hub", nodecli.HubOpener), nodecli.Audit(std, "hub", nodecli.HubOpener),
		hubcmd.Units(std), hubcmd.Borders(std), of(hubnode.InviteCommand), station, of(hubnode.RequestCommand), of(hubnode.DefaultsCommand),
		hubcmd.Stations(std), of(hubnode.DistrictsCommand), of(hubnode.NoticeCommand), hubCircularCommand(std), of(hubnode.SignersCommand),
		hubcmd.Hub.Board(std), of(hubnode.RemindCommand), of(hubnode.DeadlineCommand), of(hubnode.SignedCommand),
		hubcmd.Hub.Report(std), of(hubnode.MovesCommand), of(hubnode.MoversCommand), hubcmd.Hub.Figures(std), hubQueryCommand(std),
		of(hubnode.MeasuresCommand), hubcmd.Hub.Forecast(std), hubcmd.Hub.Yearbook(std), hubcmd.Outlines(std), of(hubnode.TokenCommand),
		of(hubnode.OpenDataCommand), of(hubnode.DHIS2Command), of(hubnode.FeedCommand),
		of(hubnode.SampleCommand), of(hubnode.QualityCommand), of(hubnode.ProgrammeCommand))
}
