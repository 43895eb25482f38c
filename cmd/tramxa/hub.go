package main

import (
	"github.com/spf13/cobra"

	"tramxa/cmd/internal/cli"
	"tramxa/cmd/tramxa/hubcmd"
	"tramxa/cmd/tramxa/nodecli"
	"tramxa/service/installdir"
	"tramxa/service/node/hubnode"
	"tramxa/service/node/hubnode/hubcommands"
	"tramxa/service/node/office/officeapi"
	"tramxa/service/node/office/papercmd"
	"tramxa/service/node/process/cliout"
	"tramxa/service/node/process/op"
)

func hubCommand(std cliout.Stdio) *cobra.Command {
	of := func(o op.Op) *cobra.Command { return nodecli.Command(o, std, "hub node", nodecli.HubOpener) }
	machine := hubcmd.Machine{Base: func() installdir.Base { return installedBase(true) }, HasStation: func() bool { return roleOf(installedBase(false).Station()) != "" },
		Explain: func(err error) error { return explainService(err, true) }}
	station := of(hubcommands.StationCommand)
	cli.AllowArgFirst(station)
	hub := cli.Group("hub", "The province's servers, which collect the registers")
	cli.AddSection(hub, "Set up the servers", hubcmd.Setup(std, machine), hubcmd.Join(std, machine), hubcmd.Init(std), hubcmd.Run(std), of(hubcommands.MemberCommand), of(hubcommands.AddressesCommand),
		hubcmd.Pages(std), nodecli.Strict(of(hubcommands.ACMECommand)), nodecli.Operator(std, "hub", nodecli.HubOpener))
	cli.AddSection(hub, "Watch the servers", of(hubnode.StatusCommand), nodecli.Strict(of(hubcommands.AlertsCommand)), of(hubnode.MetricsCommand),
		of(hubnode.ClockCommand), nodecli.Audit(std, "hub", nodecli.HubOpener))
	cli.AddSection(hub, "Back up and update", hubcmd.Backup(std), hubcmd.Restore(std), of(hubcommands.AccessCommand), of(hubcommands.ReleaseCommand), of(hubnode.FinalizeCommand))
	cli.AddSection(hub, "Describe the communes", hubcmd.Units(std), hubcmd.Borders(std), hubcmd.Outlines(std))
	cli.AddSection(hub, "Connect stations", of(hubcommands.InviteCommand), hubcmd.Stations(std), station, of(hubcommands.DistrictsCommand))
	cli.AddSection(hub, "Send to stations", of(hubcommands.NoticeCommand), of(hubcommands.RequestCommand), of(hubcommands.DefaultsCommand), hubCircularCommand(std), of(hubcommands.SignersCommand))
	cli.AddSection(hub, "Collect reports", hubcmd.Hub.Board(std), of(hubcommands.RemindCommand), of(hubcommands.DeadlineCommand), of(hubcommands.SignedCommand), hubcmd.Hub.Report(std),
		nodecli.Strict(of(officeapi.EditionsCommand)), of(hubcommands.PlanCommand), of(papercmd.HubCommand), of(hubcommands.RoundCommand))
	cli.AddSection(hub, "Read figures", hubcmd.Hub.Figures(std), hubQueryCommand(std), of(hubcommands.MeasuresCommand), of(hubcommands.MovesCommand), of(hubcommands.MoversCommand),
		hubcmd.Hub.Forecast(std), hubcmd.Hub.Yearbook(std))
	cli.AddSection(hub, "Check quality", of(hubcommands.SampleCommand), of(hubcommands.QualityCommand), of(hubcommands.ProgrammeCommand))
	cli.AddSection(hub, "Share data", of(hubcommands.TokenCommand), of(hubcommands.OpenDataCommand), of(hubcommands.DHIS2Command), of(hubcommands.FeedCommand))
	return hub
}
