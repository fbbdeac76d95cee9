using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Imports a file's users in batches. Running it again completes an interrupted import.</summary>
internal sealed class UserImport(FleetUpdates updates, FleetRequests requests, IFleetSecrets secrets, ImpactCheck check, TimeProvider time)
{
    private const int MaxCommandBytes = 768 << 10;
    private const int Attempts = 5;
    private static readonly TimeSpan BatchTimeout = TimeSpan.FromMinutes(1);

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Imports a private copy of a file.</summary>
    public async Task<UserImportResponse> RunAsync(string path, UserImportRequest options, CancellationToken cancellationToken)
    {
        using var file = new PanelFile(path, NowUnixMs);
        await requests.WaitForAgreementAsync(
            options.Update || options.Overwrite ? Command.KindOneofCase.ImportUsers : Command.KindOneofCase.SaveUsers,
            cancellationToken
        );
        await SaveKeysAsync(file, cancellationToken);
        AccessSetup before = check.Latest(requests.Fleet);
        var report = new ImportReport(listsAll: FleetRequests.IsDryRun);
        var links = new OldLinkTally(before, NowUnixMs);
        bool hasKey = file.Keys.Count > 0 || secrets.Read(SecretNames.Marzban) is not null;
        foreach (PanelUser[] batch in file.Users.Chunk(UserCommands.MostAtOnce))
        {
            cancellationToken.ThrowIfCancellationRequested();
            report.LacksKey |= !hasKey && batch.Any(user => user.Error is null && user.Record.PanelToken.StartsWith(FleetUser.Signed));
            Array.ForEach(batch, user =>
                user.Lose(
                    !before.Engine.IsXray && LinkSettings.Parse(user.Record.LinkSettings).Flow == LinkSettings.Vision,
                    "links with the Vision flow, until the fleet runs Xray"
                )
            );
            foreach ((PanelUser user, ImportedUserResponse result) in batch.Zip(await SaveAsync(batch, options, cancellationToken)))
            {
                bool showsValues = FleetRequests.IsDryRun && user is { Row: not null, Error: null };
                report.Add(showsValues ? result with { Read = RowValues.Of(user.Record) } : result);
                if (
                    result.Result is not ("skipped" or "removed")
                    && requests.Fleet.Users.Users.TryGetValue(result.Name, out FleetUser? saved)
                )
                {
                    links.Add(user.Links, saved);
                }
            }
        }

        // The file is read and applied in batches, so the impact is known only now. A dry run shows it in advance.
        UserImportResponse response = report.ToResponse(file, links);
        return ImpactCalculator.Compare(before, before with { Users = requests.Fleet.Users }, NowUnixMs) is { } impact
            ? response with
            {
                Warnings = [.. response.Warnings, ImpactText.Summary(impact)],
            }
            : response;
    }

    private async Task SaveKeysAsync(PanelFile file, CancellationToken cancellationToken)
    {
        bool isEnabled = UserAdministration.IsEnabled(await updates.ReadAsync(cancellationToken));
        foreach ((string own, string key) in file.Keys)
        {
            string name = isEnabled ? own : SecretNames.Marzban;
            string known = secrets.Read(name) ?? "";
            if (!FleetRequests.IsDryRun && !known.Contains(key, StringComparison.Ordinal))
            {
                await secrets.SetAsync(name, isEnabled ? $"{known}\n{key}".Trim() : key, "import", cancellationToken);
            }
        }
    }

    private async Task<ImportedUserResponse[]> SaveAsync(PanelUser[] batch, UserImportRequest options, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            var plan = new ImportPlan(
                FleetRequests.IsDryRun ? requests.Fleet : await updates.ReadAsync(cancellationToken),
                options,
                NowUnixMs
            );
            ImportedUserResponse[] results = Array.ConvertAll(batch, plan.Plan);
            if (plan.ToCommand() is not { } command)
            {
                return results;
            }

            if (command.CalculateSize() > MaxCommandBytes)
            {
                int half = batch.Length / 2;
                return
                [
                    .. await SaveAsync(batch[..half], options, cancellationToken),
                    .. await SaveAsync(batch[half..], options, cancellationToken),
                ];
            }

            try
            {
                await requests.SendAsync(command, BatchTimeout, cancellationToken);
                return results;
            }
            catch (OperatorException error) when (error.Message == UserImports.Outdated && attempt < Attempts)
            {
                // The next plan takes the concurrent change into account.
            }
        }
    }
}
