using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Finds what one server has not heard yet. The document of the VPN services and their users, by far the largest parts, go out only when they have changed.</summary>
internal sealed class ExtractFeed(string server, IRaft raft, IRevisionSecrets secrets)
{
    // Small enough to cross a slow link before the exit node takes its voter for lost.
    private const int UsersPerPart = 500;

    private ulong? _seen;
    private ulong _term;
    private byte[] _sent = [];
    private VpnDocument? _document;
    private FleetUsers? _users;

    /// <summary>The voters, the revocations, and the server's promotion.</summary>
    public Roster RosterIn(FleetData fleet) => new()
    {
        Voters =
        {
            fleet.ReachableVoters
                .Select(node => new VoterPlace { Name = node.Name, RaftId = node.RaftId, FleetAddress = node.Profile.FleetAddress }),
        },
        Revocations = { fleet.Membership.Revocations },
        Expulsions = { fleet.Leaks.Expulsions },
        Certificate = fleet.Nodes[server].SummonedUnixMs != 0 ? fleet.Membership.Admissions[server].Certificate : "",
    };

    /// <summary>The next message; <c>null</c> when there is nothing new.</summary>
    public SessionNews? Next(FleetView view) => Next(view, takesParts: false).SingleOrDefault();

    /// <summary>The next messages. For a server that takes parts, none of them is large, however many users have changed.</summary>
    public IEnumerable<SessionNews> Next(FleetView view, bool takesParts)
    {
        if (IsDeniedSecrets(view.Fleet))
        {
            view = new FleetView(view.AppliedIndex, view.Fleet with { Users = FleetUsers.None });
        }

        FleetUsers? known = _users;
        if (WithoutUsers(view) is not { } news)
        {
            yield break;
        }

        UsersChange? last = null;
        foreach (UsersChange part in ExitUsers.Changes(known ?? FleetUsers.None, view.Fleet.Users, takesParts ? UsersPerPart : int.MaxValue))
        {
            if (last is not null)
            {
                yield return new SessionNews { UsersPart = last };
            }

            last = part;
        }

        if (known is null)
        {
            // A new session begins with all of them, like with the document.
            news.Extract.Users = new UsersRecord { Users = { last?.Saved ?? [] } };
        }
        else
        {
            news.Users = last;
        }

        yield return news;
    }

    // A seized server keeps its session until it is forgotten, and must not learn the secrets that replace its own.
    private bool IsDeniedSecrets(FleetData fleet) =>
        !fleet.Server(fleet.Nodes[server]).RunsEngine || SeizedTraffic.IsSeized(fleet, fleet.Nodes[server]);

    private SessionNews? WithoutUsers(FleetView view)
    {
        RaftStatus status = raft.Status;
        if (_seen == view.AppliedIndex && _term == status.Term)
        {
            return null;
        }

        (_seen, _term) = (view.AppliedIndex, status.Term);
        FleetData fleet = view.Fleet;
        FleetData extract = Extract.For(fleet with { Users = FleetUsers.None }, server);
        Roster roster = RosterIn(fleet);
        var news = new SessionNews
        {
            Extract = FleetSnapshotCodec.Encode(new FleetView(0, extract with { Vpn = VpnDocument.None })),
            KeepsDocument = true,
            Leader = status.Leader.Value,
            Term = status.Term,
            Certificate = roster.Certificate,
            Voters = { roster.Voters },
        };
        if (!IsDeniedSecrets(fleet))
        {
            SessionSecrets.Write(news, secrets.On(server, fleet));
        }

        byte[] bytes = news.ToByteArray();
        bool isNewDocument = _document != extract.Vpn;
        if (!isNewDocument && _users == fleet.Users && _sent.AsSpan().SequenceEqual(bytes))
        {
            return null;
        }

        (_sent, _document, _users) = (bytes, extract.Vpn, fleet.Users);
        if (isNewDocument)
        {
            news.KeepsDocument = false;
            news.Extract.Vpn = extract.Vpn.ToRecord();
        }

        return news;
    }
}
