using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Makes the configuration of this server's service out of the fleet's document, and asks the engine what it thinks of it.</summary>
internal sealed class VpnConfigurator(
    VpnSettings settings, VpnSite site, IProgramRunner launcher, EngineShelf engines, CertificateFile certificate, TimeProvider time,
    AdoptedConfiguration? adopted = null, IRevisionSecrets? secrets = null, AdminCertificate? admin = null)
{
    private const int MostFileBytes = 64 << 10;
    private const int MaxIncludedLength = 128 << 10;
    private const string FileRemedy = ", readable by the node's user, on every server. The node looks for it every 30 s.";

    private static readonly TimeSpan MaxStartupTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the engine may need until it listens: twice the duration of its last test, which loads the same files. It is significant
    /// with large geo files, and on a busy server.
    /// </summary>
    public TimeSpan StartupTime { get; private set; }

    /// <summary>The fleet's REALITY key as this server should run it; empty while no template uses one.</summary>
    public string RealityKey => secrets?.On(site.Node).GetValueOrDefault(SecretNames.RealityKey) ?? "";

    /// <summary>Knows the kind of engine that configurations are for. It may differ from <c>vpn.engine</c>.</summary>
    public EngineShelf Engines => engines;

    /// <summary>The networks that users don't reach, the addresses of all servers that this one knows among them.</summary>
    public IReadOnlyList<string> Inside(FleetData fleet) => Inside(fleet.Nodes.Values, fleet.Ipv6.Values);

    /// <summary>
    /// Those for which a service that runs is started again. That a server has joined, moved or got a vote is no reason: it would cut the
    /// users of all the others.
    /// </summary>
    public IReadOnlyList<string> Needed(FleetData fleet) =>
        Inside(site.IsExit ? [] : fleet.Nodes.Values.Where(fleet.IsAsFounded), []);

    /// <summary>The address of this server: the fleet's record, or its own until it has registered.</summary>
    public string AddressIn(FleetData fleet) =>
        fleet.FindServer(site.Node) is { HasPublicAddress: false } ? IPAddress.Loopback.ToString()
        : fleet.Nodes.GetValueOrDefault(site.Node)?.Address ?? site.Address.ToString();

    /// <summary>Whether that is a <see cref="SecondaryAddress"/>.</summary>
    public bool HasSecondaryAddress(FleetData fleet) => site.IsSecondary(AddressIn(fleet));

    /// <summary>Whether this is a private server, whose site answers only through the tunnel: it has the domain's certificate.</summary>
    public bool HidesSite(FleetData fleet) => Disclosure.HidesDomain(fleet, site.Node, site.IsExit);

    /// <summary>Whether this is a private server, even one that may use the domain. It serves no Hysteria2.</summary>
    public bool IsPrivate(FleetData fleet) => Disclosure.IsPrivate(fleet, site.Node, site.IsExit);

    /// <summary>The admin name's certificate, which the engine presents where it ends TLS in front of the site; empty for none.</summary>
    public string AdminCertificateIn(FleetData fleet) => admin?.In(fleet) ?? "";

    /// <summary>The engine of a server, as far as the fleet knows it.</summary>
    public ServerEngine EngineOf(string node, FleetData fleet) => EngineNamed(fleet.Engine.On(node));

    /// <summary>The engine with a name such as "Xray 26.7.28"; that of the settings for an empty name.</summary>
    public ServerEngine EngineNamed(string name) => ServerEngine.Of(EngineKinds.In(name) ?? settings.Engine, name);

    /// <summary>The whole configuration for this server.</summary>
    /// <param name="document">The fleet's document.</param>
    /// <param name="inside">The networks that users don't reach.</param>
    /// <param name="fleet">What the fleet knows: where the observers' page is, and which address this server has.</param>
    /// <param name="kind">The engine that it is for; <c>null</c> for the one that this server should run now.</param>
    /// <exception cref="OperatorException">A file that the document names can't be read.</exception>
    public string Merge(OperatorDocument document, IReadOnlyList<string> inside, FleetData fleet, EngineKind? kind = null)
    {
        ServerConfig config = ConfigFor(fleet, kind ?? engines.Kind);
        if (TryKeep(config) is { } running)
        {
            adopted!.Omitted = [];
            return running;
        }

        // An upgrade must not disconnect users, so an engine of an earlier release keeps its config until that changes for another reason.
        return config.Earlier(adopted?.Omitted ?? []).Select(TryKeep).FirstOrDefault(kept => kept is not null) ?? Build(config, inside);

        string? TryKeep(ServerConfig one) => adopted?.TryKeep(inside, Needed(fleet), Inside([], []), blocked => Build(one, blocked));

        string Build(ServerConfig one, IReadOnlyList<string> blocked)
        {
            JsonObject root = Fill(document, fleet);
            CertificateList.Expand(root, certificate, NamesIn(fleet)[0]);
            one.AddTo(root, document.Inputs.Users, settings.Run is VpnRun.Child ? document.Inputs.Files : [], blocked);
            return UserLists.Write(root, fleet.Users.Served(time.GetUtcNow().ToUnixTimeMilliseconds()));
        }
    }

    /// <summary>Like <see cref="Merge"/>, but the users are added only while the configuration is written.</summary>
    public EngineConfiguration Prepare(OperatorDocument document, IReadOnlyList<string> inside, FleetData fleet, EngineKind? kind = null)
    {
        string text = Merge(document, inside, fleet with { Users = FleetUsers.None }, kind);
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        return new EngineConfiguration(text, content => ConfigFile.Write(content, UserLists.Read(text), fleet.Users.EnumerateServed(now)));
    }

    private ServerConfig ConfigFor(FleetData fleet, EngineKind kind) =>
        new(kind, settings.Engine, settings.Port, AddressIn(fleet), site.Sockets, site.CheckUser(), fleet.Bans.Page)
        {
            Site = new SiteNames(NamesIn(fleet), HidesSite(fleet), admin?.Provide(fleet) ?? ""),
            Certificates = () => certificate.ProvideFiles(NamesIn(fleet)[0]),
            RoutedNames = fleet.DocumentOn(site.Node).Names,
            Machine = site.Machine(),
            OnlyPeers = IsPrivate(fleet) ? site.Members : null,
            HasSecondaryAddress = HasSecondaryAddress(fleet),
        };

    /// <summary>The fleet's document with this server's values in it. The users are still missing.</summary>
    /// <exception cref="OperatorException">A file that the document names can't be read.</exception>
    public JsonObject Fill(OperatorDocument document, FleetData fleet) => Fill(document, fleet, NamesIn(fleet));

    /// <summary>The same with other names than those that this server should accept now.</summary>
    /// <exception cref="OperatorException">A file that the document names can't be read.</exception>
    public JsonObject Fill(OperatorDocument document, FleetData fleet, IReadOnlyList<string> names) =>
        document.Fill(names, name => name == "address" ? AddressIn(fleet) : Value(name));

    /// <summary>The same for another server, as far as it is known here: whatever lies in files is taken to be alike.</summary>
    /// <exception cref="OperatorException">A file that the document names can't be read.</exception>
    public JsonObject Fill(OperatorDocument document, FleetNode server, IReadOnlyList<string> names) =>
        document.Fill(names, name => name switch
        {
            "address" => server.Address,
            "node" => server.Name,
            Placeholders.Reality => RealityKeyOn(server.Name),
            "port" => server.ServicePort.ToString(CultureInfo.InvariantCulture),
            _ => Value(name),
        });

    /// <summary>Limits what a new config includes, because it is copied for each server of a subscription.</summary>
    /// <exception cref="OperatorException">Its files are too large together, or one can't be read.</exception>
    public void RequireSmallFiles(OperatorDocument document)
    {
        int left = MaxIncludedLength;
        foreach (string name in document.PlaceholderNames)
        {
            if (Placeholders.IsContentOfFile($"${{{name}}}") && (left -= Value(name).Length) < 0)
            {
                throw OperatorException.Invalid(
                    $"The VPN config includes more than {MaxIncludedLength >> 10} KiB of files. "
                        + "Use ${file:NAME} less often, or give the engine a path such as ${folder}/NAME.");
            }
        }
    }

    /// <summary>Has the engine test a configuration.</summary>
    /// <returns>The engine's name.</returns>
    /// <exception cref="OperatorException">It refuses the configuration, or there is no engine.</exception>
    public async Task<string> TestAsync(EngineConfiguration configuration, CancellationToken cancellationToken) =>
        (await TestWithWarningsAsync(configuration, cancellationToken)).Engine;

    /// <summary>The same, with the engine's warnings.</summary>
    public async Task<(string Engine, IReadOnlyList<string> Warnings)> TestWithWarningsAsync(
        EngineConfiguration configuration, CancellationToken cancellationToken)
    {
        Engine engine = await engines.ChooseAsync(settings.EngineOf(configuration.WithoutUsers), cancellationToken);
        EngineKinds.RequireFeatures(engine.Name, configuration.WithoutUsers);
        engine = new GeoFolder(site).Attach(engine, configuration.WithoutUsers);
        string file = Path.Combine(site.DataDirectory, $"vpn-test-{Guid.NewGuid():N}.json");
        try
        {
            using (FileStream content = PrivateFile.Open(file, FileMode.Create))
            {
                configuration.WriteTo(content);
            }

            long begun = time.GetTimestamp();
            ProgramOutcome outcome = await launcher.RunAsync(engine.Test(file), cancellationToken);
            StartupTime = TimeSpan.FromTicks(Math.Min(2 * time.GetElapsedTime(begun).Ticks, MaxStartupTime.Ticks));
            string[] warnings = [.. EngineWarnings.In(outcome.Lines).Select(warning => ConfigFile.HideSecrets(warning, file))];
            return outcome.IsSuccess
                ? (engine.Name, warnings)
                : throw OperatorException.Invalid(EngineRejection.Describe(engine, outcome, file));
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>The names that this server should accept, the main one first.</summary>
    public IReadOnlyList<string> NamesIn(FleetData fleet) => fleet.DocumentOn(site.Node).NamesOr(fleet.MainName(site.Domain));

    /// <summary>This server's value of a placeholder other than <c>${address}</c> and <c>${domain}</c>.</summary>
    /// <exception cref="OperatorException">The file, certificate or key is missing.</exception>
    public string Value(string name) => name switch
    {
        "node" => site.Node,
        "port" => settings.Port.ToString(CultureInfo.InvariantCulture),
        "folder" => site.Folder,
        Placeholders.Site => $"${{{name}}}",
        Placeholders.Tls => certificate.Provide(),
        Placeholders.Reality => RealityKeyOn(site.Node),
        _ when Placeholders.GroupIn(name) is not null => $"${{{name}}}",
        _ when Placeholders.IsSealed(name) => FindSealed(name)
            ?? throw new OperatorException("This server has not received the VPN config's private values yet. Check 'nexaloak status'."),
        _ => ReadFile(Path.Combine(site.Folder, name[Placeholders.FilePrefix.Length..])),
    };

    /// <summary>The private value of the stable or a pending config for a placeholder; <c>null</c> if this server lacks it.</summary>
    public string? FindSealed(string name) => secrets?.On(site.Node).Where(secret => SecretNames.HoldsVpnValues(secret.Key))
        .SelectMany(secret => ValueBundle.Read(secret.Value)).FirstOrDefault(value => value.Key == name).Value;

    private string RealityKeyOn(string server) => secrets?.On(server).GetValueOrDefault(SecretNames.RealityKey) is { Length: > 0 } key
        ? key
        : throw new OperatorException(
            "The VPN config uses ${reality}, and this server does not have the fleet's REALITY key. Check 'nexaloak vpn key' on a voter.");

    private IReadOnlyList<string> Inside(IEnumerable<FleetNode> nodes, IEnumerable<string> others) =>
        InsideAddresses.With([site.Address, .. site.Members, .. site.Machine(), .. nodes.Select(node => node.Address).Concat(others).Select(IPAddress.Parse)]);

    private static string ReadFile(string file)
    {
        try
        {
            return new FileInfo(file).Length <= MostFileBytes
                ? File.ReadAllText(file).Trim()
                : throw new OperatorException(
                    $"{file}, which the VPN config references, has more than {MostFileBytes >> 10} KiB. Check that it is the right file.");
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new OperatorException($"{file} is missing, and the VPN config references it. Copy it there{FileRemedy}", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{file}, which the VPN config references, can't be read: {error.Message} Make it a file{FileRemedy}", error);
        }
    }
}
