using Google.Protobuf;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A machine with its disk, its clock and its faults.</summary>
internal sealed class Server(World world, int number)
{
    private bool _hasConfig;
    private bool _hasBadConfig;

    public int Number => number;

    public ByteString Key { get; } = ByteString.CopyFromUtf8($"key {number}");

    public string Name { get; private set; } = $"machine {number}";

    public ulong RaftId { get; private set; }

    public List<string> Addresses { get; } = [];

    /// <summary>The address in its config file.</summary>
    public string InstalledAddress { get; set; } = "";

    /// <summary>The address that its host has assigned last.</summary>
    public string? NewAddress { get; set; }

    public bool HasNat => world.Scenario.HasNat && Account is null;

    /// <summary>Whether it has moved along with all other voters, so that none knows where it is.</summary>
    public bool IsUnlocated { get; set; }

    /// <summary>Null for a server of the operator's own.</summary>
    public CloudAccount? Account { get; set; }

    public ServerOrder? Order { get; set; }

    public string? Ipv6
    {
        get => field ?? InstalledIpv6;
        set;
    }

    public string? InstalledIpv6 =>
        Account is null && world.Scenario.Ipv6Interval is > 0 and var interval && (number - 1) % interval == 0
            ? field ??= $"2001:db8::{number}"
            : null;

    public EngineModel Engine => field ??= new EngineModel(this);

    public ClientLines Clients => field ??= new ClientLines(world, this);

    public RootInstaller Installer => field ??= new RootInstaller(world, this);

    public bool HasBooted { get; set; }

    public ActiveFaults Faults { get; } = new();

    /// <summary>The domain in its config file.</summary>
    public string Domain { get; set; } = world.Domain;

    public TimeSpan ClockOffset { get; set; }

    /// <summary>The state as this server last received it.</summary>
    public FleetState Replica { get; } = new();

    /// <summary>Its own log, from a takeover by its standby until it gives up its vote.</summary>
    public ForkedLog? Fork { get; set; }

    public DeliveredSecrets Delivered { get; } = new();

    /// <summary>Its data directory.</summary>
    public string Directory => field ??= System.IO.Directory.CreateDirectory(Path.Combine(world.Directory, $"{number}")).FullName;

    /// <summary>Whether it was set up as a voter, with the DNS provider's token in a file.</summary>
    public bool IsFounder { get; private set; }

    public Standing Standing => new(Directory, IsFounder, Path.Combine(Directory, "node.crt"));

    public byte[] TrafficFile { get; set; } = [];

    /// <summary>Null while the node does not run.</summary>
    public NodeProcess? Process { get; private set; }

    public bool IsGone { get; private set; }

    /// <summary>Whether it has sent a false report.</summary>
    public bool IsCompromised { get; set; }

    public bool WasPublished { get; set; }

    /// <summary>Whether the operator, scaling or a successor has asked for the removal of this very server.</summary>
    public bool IsReleased { get; set; }

    public TimeSpan? FailedUntil { get; set; }

    /// <summary>The last step that began without <see cref="ServesLatest"/>.</summary>
    public TimeSpan TroubledAt { get; set; } = world.Now;

    public TimeSpan ReceivedAt { get; private set; }

    public TimeSpan? HeardAt { get; set; }

    /// <summary>The last term in which the server has received anything.</summary>
    public ulong Term { get; set; }

    /// <summary>A restored state may have given the name or the Raft ID to another server, so the key decides.</summary>
    public FleetNode? Member => world.Fleet.Nodes.GetValueOrDefault(Name) is { } node && node.Profile.Key == Key ? node : null;

    public bool IsSound => Process is not null && !Faults.Has(FaultKind.EngineHang) && !Faults.Has(FaultKind.EgressLoss);

    public bool IsEntry => Process is { Description.IsEntry: true };

    public bool IsStoppedByConfig => _hasBadConfig && !IsEntry;

    public bool Works => IsSound && AnswersProbes && Installer.Defect is PackageDefect.None && (!IsEntry || world.Exits.Any());

    public bool AnswersProbes =>
        Process is not null
        && !Faults.Has(FaultKind.EngineHang)
        && _hasConfig
        && !IsStoppedByConfig
        && Installer.Defect is not (PackageDefect.ClosesPort or PackageDefect.ReachesNobody);

    /// <summary>Whether it has the secrets for the config that it knows.</summary>
    public bool HasSecrets =>
        Process!.Description.IsExit
            ? Delivered.Basis is not null
            : Process.Get<SecretStore>().KeyIn(Replica.View.Fleet.Secrets) is not null;

    /// <summary>Whether it is a running voter that can open the current state key.</summary>
    public bool ReadsSecrets =>
        Process is { Description.IsExit: false } && Process.Get<SecretStore>().KeyIn(world.Fleet.Secrets) is not null;

    /// <summary>Only Raft needs the others to find a server. An exit node and a replaced voter dial out.</summary>
    public bool CanTalk =>
        HasNetwork && (Process!.Description.IsExit || Fork is not null || IsFoundByVoters || world.Log.Electors.SequenceEqual([this]));

    public bool HasNetwork =>
        Process is not null
        && !Faults.Has(FaultKind.Partition)
        && !Faults.Has(FaultKind.OneWayPartition)
        && Installer.Defect is not PackageDefect.ReachesNobody;

    /// <summary>Whether the server exchanges state and reports with a leader. <see cref="ReplicatedLog.Exchange"/> sets it.</summary>
    public bool IsConnected
    {
        get => field && CanTalk && world.Log.Leader is not null;
        set;
    }

    /// <summary>Whether it has received the latest users, config and secrets.</summary>
    public bool HasLatestAccess =>
        Replica.View.Fleet is var known
        && known.DocumentOn(Name).Version == world.Fleet.DocumentOn(Name).Version
        && known.Secrets.Version == world.Fleet.Secrets.Version
        && known.VpnRollout.RunsCandidate(Name) == world.Fleet.VpnRollout.RunsCandidate(Name)
        && (ReferenceEquals(known.Users, world.Fleet.Users) || known.Users.Users.SequenceEqual(world.Fleet.Users.Users));

    public bool ServesLatest => IsConnected && Member is { DrainedUnixMs: 0 } node && world.GivesPages(node.Address) && HasLatestAccess;

    private bool IsFoundByVoters => !IsUnlocated && Addresses.Contains(Process!.Address.Current);

    /// <summary>These faults affect only the control channel, which a voter does not use.</summary>
    public bool HasAsExitNode(FaultKind fault) => Faults.Has(fault) && !world.Log.Voters.Contains(this);

    public void Found(ulong raftId) => (IsFounder, Name, RaftId) = (true, $"own{number}", raftId);

    public void Join(string name, ulong raftId)
    {
        (Name, RaftId) = (name, raftId);
        Start();
    }

    public void Start()
    {
        if (!IsGone && RaftId != 0 && !Faults.Has(FaultKind.Crash) && Installer.Defect is not PackageDefect.DoesNotStart)
        {
            Fork = Fork is not null && Standing.Votes ? Fork : null;
            Process ??= new NodeProcess(world, this);
        }
    }

    public void Stop(bool isFinal) => (Process, IsGone) = (null, IsGone || isFinal);

    public void Restart()
    {
        if (world.Log.Leader == this)
        {
            world.Log.Depose();
        }

        Stop(isFinal: false);
        Start();
        world.Change();
    }

    /// <summary>A node restarts when it gets or loses its vote.</summary>
    public void TakeRole(bool isVoter)
    {
        if (Process?.Description.IsExit != isVoter)
        {
            return;
        }

        if (isVoter)
        {
            Standing.Rise("certificate");
        }
        else
        {
            Standing.StepBack();
        }

        Restart();
    }

    public void Receive()
    {
        FleetView view = world.Log.State.View;
        if (Replica.View != view && !HasAsExitNode(FaultKind.UpdatesStall))
        {
            if (view.Fleet.Services.GetValueOrDefault(Name)?.Starts > Replica.View.Fleet.Services.GetValueOrDefault(Name)?.Starts)
            {
                Faults.Repair(FaultKind.EngineHang);
            }

            Internals.ViewOf(Replica) = view;
            ReceivedAt = world.Now;
            Internals.AnnouncementsOf(Replica) = world.Log.State.Announcements;
            _hasConfig = view.Fleet.DocumentOn(Name).Version > 0;
            _hasBadConfig = VpnTemplates.IsBroken(view.Fleet.DocumentOn(Name).Text) || EngineModel.IsBroken(view.Fleet.EngineOn(Name));
        }

        if (Replica.View == view && Process is { Description.IsExit: true } && world.Log.Leader?.Process is { } voter)
        {
            Delivered.Receive(view.Fleet, Name, voter);
        }
    }

    /// <summary>The fleet takes the server away from its users.</summary>
    public void End(string how)
    {
        world.Note($"{Name} {how}");
        if (WasPublished && !IsReleased && Addresses.Exists(world.GivesPages))
        {
            world.Fail(Invariant.NoServingServerDeleted, $"{Name} serves users, and {how}.");
        }

        Stop(isFinal: true);
    }
}
