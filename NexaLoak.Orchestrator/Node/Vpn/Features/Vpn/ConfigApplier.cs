using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Applies, confirms and reverts the fleet's config on this server, and reports the result. Not thread-safe.</summary>
internal sealed partial class ConfigApplier(
    VpnSite site,
    VpnConfigurator configurator,
    CertificateFile certificate,
    IServiceHost host,
    EngineSupervisor service,
    ConfigurationTrial trial,
    RunningUsers users,
    VpnReporter reporter,
    TimeProvider time,
    ILogger<ConfigApplier> logger
)
{
    private static readonly WantedService None = new(0, []);

    private readonly ServedUsersDigest _served = new();
    private IReadOnlyList<string>? _groups;
    private string _loggedRefusal = "";

    /// <summary>What was applied last.</summary>
    public WantedService Applied { get; private set; } = None;

    /// <summary>The same, except for a candidate that has yet to pass its checks.</summary>
    public WantedService Stable { get; private set; } = None;

    // The networks that the running configuration blocks.
    private string InsideFile => Path.Combine(site.DataDirectory, "vpn-blocked");

    /// <summary>What the fleet wants on this server.</summary>
    public WantedService Wanted(FleetData fleet) =>
        new(fleet.DocumentOn(site.Node).Version, configurator.Needed(fleet), certificate.Content)
        {
            RealityKey = configurator.RealityKey,
            Address = configurator.AddressIn(fleet),
            HasSecondaryAddress = configurator.HasSecondaryAddress(fleet),
            HidesSite = configurator.HidesSite(fleet),
            IsPrivate = configurator.IsPrivate(fleet),
            AdminCertificate = configurator.AdminCertificateIn(fleet),
            Engine = configurator.Engines.Kind,
            Stock = string.Join(',', fleet.Engine.StockOf(site.Node).Names),
            AwaitsFiles = !new GeoFolder(site).HasFilesOf(fleet.DocumentOn(site.Node)),
            Users = fleet.Users,
            IsOnTrial = fleet.VpnRollout.Steps.GetValueOrDefault(site.Node) is { Phase: VpnStepPhase.Testing },
            UsersAtStart = site.UsersSocket.Length > 0 ? 0 : _served.Of(fleet.Users, time.GetUtcNow().ToUnixTimeMilliseconds()),
        };

    /// <summary>Reports which users the engine has.</summary>
    public void OnUsersUpdated(FleetData fleet)
    {
        reporter.Users =
            site.UsersSocket.Length > 0 ? users.Applied
            : Applied.Version == 0 ? null
            : Applied.UsersAtStart == Wanted(fleet).UsersAtStart ? fleet.Users
            : Applied.Users;
        ReportUsers(fleet);
    }

    /// <summary>Records that the engine has the wanted config. After a rollback, the candidate's failure no longer matters.</summary>
    public void Keep(WantedService wanted)
    {
        ConfirmUnlessOnTrial(wanted);
        trial.ForgetFailure();
        reporter.OnRefused("");
        reporter.Attempt = wanted.ToAttempt();
    }

    /// <summary>Returns to the config from before the open trial.</summary>
    /// <returns>Whether the engine restarts.</returns>
    public async Task<bool> RevertConfigAsync(CancellationToken stopping)
    {
        bool restarts = await trial.GoBackAsync(stopping);
        users.LookAnew();
        return restarts;
    }

    /// <summary>Returns to the stable config and version, without waiting for the fleet's rollback.</summary>
    public async Task RevertCandidateAsync(FleetData fleet, CancellationToken stopping)
    {
        string engine = fleet.VpnRollout.Engine;
        bool hasNewEngine = engine.Length > 0 && configurator.Engines.Running?.Name == engine;
        if (hasNewEngine)
        {
            configurator.Engines.Avoid(engine, fleet.Engine.Name, $"{engine} failed the checks on {site.Node}.");
        }

        if (await RevertConfigAsync(stopping))
        {
            (Applied, _groups) = (Stable, GroupsIn(ConfigFile.Read(host.File)));
            reporter.OnAccepted(fleet.Vpn.Version, hasNewEngine ? fleet.Engine.Name : reporter.Report.Engine);
            reporter.Attempt = Stable.ToAttempt();
        }
        else if (hasNewEngine)
        {
            service.Restart();
        }

        LogReverted();
    }

    /// <summary>Tests the wanted config, and gives it a trial unless the engine has it already.</summary>
    /// <returns>False if the engine keeps its current config. The reason is then in the status.</returns>
    public async Task<bool> TryApplyAsync(FleetData fleet, WantedService wanted, CancellationToken stopping)
    {
        VpnDocument document = fleet.DocumentOn(site.Node);
        try
        {
            OperatorDocument parsed = OperatorDocument.Parse(document.Text, $"version {document.Version} of the VPN config");
            parsed = parsed with { Inputs = document.Inputs };
            IReadOnlyList<string> inside = await ChooseInsideAsync(parsed, wanted, fleet, stopping);
            EngineConfiguration configuration = configurator.Prepare(parsed, inside, fleet);
            string engine = await configurator.TestAsync(configuration, stopping);
            if (await trial.RunAsync(configuration, configurator.StartupTime, stopping) is { } failure)
            {
                // A candidate is rolled back, so a restart would not try it again.
                string remedy = wanted.IsOnTrial ? "" : $" Fix the cause, then run 'nexaloak vpn restart {site.Node}'.";
                Refuse(wanted, $"{failure.TrimEnd('.')}.{remedy}", hasCrashed: true);
                return false;
            }

            users.LookAnew();
            PrivateFile.Replace(InsideFile, string.Join('\n', inside));
            (Applied, _groups) = (wanted with { Inside = inside }, GroupsIn(configuration.WithoutUsers));
            ConfirmUnlessOnTrial(wanted);
            ReportUsers(fleet);
            reporter.OnAccepted(document.Version, engine);
            reporter.Attempt = wanted.ToAttempt();
            reporter.LocalKeys = LocalKeysIn(configuration.WithoutUsers, wanted);
            LogApplied(document.Version);
            return true;
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            Refuse(wanted, error.Message, hasCrashed: false);
            return false;
        }
    }

    private static string[] GroupsIn(string configuration) =>
        [.. UserSeat.In(UserLists.Read(configuration)).Select(seat => seat.Group).Distinct()];

    private static LocalKeys LocalKeysIn(string configuration, WantedService wanted) =>
        new(
            wanted.Version,
            [
                .. RealityKey
                    .In(UserLists.Read(configuration))
                    .Where(key => key.PrivateKey != wanted.RealityKey)
                    .Select(key => key.Fingerprint)
                    .Take(LocalKeys.MaxKeys),
            ]
        );

    // The address of a new exit node is blocked with the next restart of the engine, and must not cause one.
    private async Task<IReadOnlyList<string>> ChooseInsideAsync(
        OperatorDocument document,
        WantedService wanted,
        FleetData fleet,
        CancellationToken stopping
    )
    {
        string[] last = File.Exists(InsideFile) ? await File.ReadAllLinesAsync(InsideFile, stopping) : [];
        return !wanted.Inside.Except(last).Any() && trial.IsCurrent(configurator.Prepare(document, last, fleet))
            ? last
            : configurator.Inside(fleet);
    }

    private void Refuse(WantedService wanted, string reason, bool hasCrashed)
    {
        string refusal = $"Version {wanted.Version} of the VPN config is not in use on {site.Node}: {reason}";
        reporter.OnRefused(refusal);
        reporter.Attempt = wanted.ToAttempt() with { Error = refusal, HasCrashed = hasCrashed };
        if (refusal != _loggedRefusal)
        {
            _loggedRefusal = refusal;
            LogRefused(wanted.Version, reason);
        }
    }

    private void ConfirmUnlessOnTrial(WantedService wanted)
    {
        if (!wanted.IsOnTrial)
        {
            trial.Confirm();
            Stable = Applied;
        }
    }

    private void ReportUsers(FleetData fleet)
    {
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        reporter.OnUsers(_groups ?? [], _groups is null ? [] : fleet.Users.Users.Values.Where(user => user.IsServed(now)));
    }

    [LoggerMessage(LogLevel.Warning, "The change failed its checks, so this server returns to the stable revision.")]
    private partial void LogReverted();

    [LoggerMessage(LogLevel.Information, "Applied version {Version} of the VPN config.")]
    private partial void LogApplied(ulong version);

    [LoggerMessage(
        LogLevel.Error,
        "Failed to apply version {Version} of the VPN config; the VPN service keeps its current configuration: {Reason}"
    )]
    private partial void LogRefused(ulong version, string reason);
}
