using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

internal static class WebhookCommandGenerator
{
    public static Gen<Command> Webhooks() =>
        from name in Gen.Elements("shop", "shop", "other", "")
        from number in Gen.Elements(0u, 3u, 80u, uint.MaxValue)
        from error in Gen.Elements("", "two\nlines")
        let settings = number == 0 ? null : new WebhookSettings { UsagePercents = { number }, DaysLeft = { number } }
        from command in Gen.Elements(
            new Command
            {
                SetWebhook = new()
                {
                    Name = name,
                    Settings = settings,
                    SealedSecret = ByteString.CopyFromUtf8("sealed"),
                },
            },
            new Command { QueueDueEvents = new() },
            new Command
            {
                ReportAttempts = new()
                {
                    Name = name,
                    Accepted = { (FleetBuilder.Time * 1_000ul) + number },
                    Failed = { (FleetBuilder.Time * 1_000ul) + 1 },
                    Error = error,
                    IsOutage = number == 3,
                },
            },
            new Command
            {
                ReportDelivery = new()
                {
                    Name = name,
                    Delivered = (FleetBuilder.Time * 1_000ul) + number,
                    Error = error,
                },
            }
        )
        select command;
}
