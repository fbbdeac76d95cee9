using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The users, their traffic, and an independent record of what the fleet has acknowledged.</summary>
internal sealed class UserModel(World world)
{
    /// <summary>Every other new user is in it.</summary>
    public const string Group = "premium";

    public const string RepeatsReport = "repeats a traffic report that the restore has lost";

    private const int Names = 6;
    private const ulong QuotaBytes = 50UL << 30;

    private readonly SortedDictionary<string, UserRecord> _users = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Id, long Period), ulong> _bytes = [];
    private readonly List<Transfer> _unreported = [];
    private readonly List<Transfer> _reported = [];
    private readonly Dictionary<Server, SentReport> _lastReports = [];
    private int _serial;

    public void AddAll(NodeProcess voter)
    {
        for (int user = 0; user < Names; user++)
        {
            Add(voter, $"user{user}");
        }
    }

    /// <summary>Changes one user at each of the voters before any of them has received the others' changes.</summary>
    public void Edit(IEnumerable<NodeProcess> voters)
    {
        string name = $"user{world.Random.Next(Names)}";
        foreach (NodeProcess voter in voters)
        {
            int choice = world.Random.Next(4);
            if (choice == 0 && !_users.ContainsKey(name))
            {
                Add(voter, name);
            }
            else if (choice == 0)
            {
                Send(voter, new Command { RemoveUsers = new RemoveUsers { Names = { name } } }, $"remove {name}", () =>
                    _users.Remove(name)
                );
            }
            else
            {
                Patch(voter, name, choice == 1 ? new PatchUser { Note = $"note {++_serial}" } : new PatchUser { IsOff = choice == 2 });
            }
        }
    }

    public void DryRun(NodeProcess voter)
    {
        string before = world.Log.State.View.StateHash;
        var remove = new Command { RemoveUsers = new RemoveUsers { Names = { _users.Keys.DefaultIfEmpty("user0") } } };
        Internals
            .Request(voter.Services, isDryRun: true, CancellationToken.None)
            .RunAsync(() => Task.FromResult(voter.Request(remove)))
            .Finish();
        if (world.Log.State.View.StateHash != before)
        {
            world.Fail(Invariant.DryRunChangesNothing, "A dry run of 'users remove' has changed the state.");
        }
    }

    /// <summary>Each user passes some traffic through a published server.</summary>
    public void Browse()
    {
        foreach (UserRecord user in _users.Values.Where(_ => world.Records.Count > 0))
        {
            if (world.At(world.Records[world.Random.Next(world.Records.Count)].Address) is { } server)
            {
                Pass(server, user, (ulong)world.Random.Next(1, 50 << 20));
            }
        }
    }

    /// <summary>A new user passes a whole quota.</summary>
    public void Overuse(NodeProcess voter, Server server)
    {
        const string Name = "heavy";
        Send(voter, new Command { RemoveUsers = new RemoveUsers { Names = { Name } } }, $"remove {Name}", () => _users.Remove(Name));
        Add(voter, Name);
        world.Log.Exchange();
        Pass(server, _users[Name], QuotaBytes);
    }

    /// <summary>A compromised server claims more than any line can carry. None of it may count.</summary>
    public void ReportFalsely(Server server)
    {
        server.IsCompromised = true;
        Report();
        if (CanReport(server))
        {
            server.Process!.Book.Add(HourOn(server), [.. world.Fleet.Users.Users.Values.Select(user => (user.Number, 0UL, 1UL << 59))]);
            Flush(server);
        }
    }

    public void Report()
    {
        foreach (Server server in _unreported.Select(pass => pass.Server).Distinct().Where(CanReport).ToArray())
        {
            Flush(server);
        }

        // A stated loss: what a server had not reported when it was lost.
        _unreported.RemoveAll(pass => pass.Server.IsGone);
    }

    /// <summary>A stated loss: a restore takes users and their counters back to the backup.</summary>
    public void FollowRestore(TimeSpan backupAt)
    {
        foreach (SentReport report in _lastReports.Values)
        {
            report.IsLost |= report.At > backupAt;
        }

        _users.Clear();
        _bytes.Clear();
        _reported.Clear();
        foreach (FleetUser user in world.Fleet.Users.Users.Values)
        {
            _users[user.Name] = user.ToRecord();
            UserTraffic traffic = world.Fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);
            _bytes[(user.Id, PeriodOf(_users[user.Name], traffic.Latest.PeriodUnixMs))] = traffic.Latest.Up + traffic.Latest.Down;
        }
    }

    /// <summary>The removal of a compromised server undoes all its reports, also the true ones.</summary>
    public void FollowSeizure(Server server)
    {
        foreach ((_, string id, long period, ulong bytes) in _reported.Where(pass => pass.Server == server))
        {
            _bytes[(id, period)] -= bytes;
        }

        _reported.RemoveAll(pass => pass.Server == server);
    }

    public Dictionary<string, string> ValidNamesById() => _users.Keys.Where(IsValid).ToDictionary(name => _users[name].Id);

    /// <summary>A user whom the server lets in or refuses wrongly, or null.</summary>
    public string? FindWrongAccess(Server server)
    {
        FleetUsers known = server.Replica.View.Fleet.Users;
        long now = server.Process!.Proposer.NowUnixMs;
        return ReferenceEquals(known, world.Fleet.Users) && now == world.UnixMs
            ? null
            : known
                .Users.Keys.Union(_users.Keys)
                .FirstOrDefault(name =>
                    (known.Users.GetValueOrDefault(name) is { } user && user.IsServed(now) ? user.Id : null)
                    != (IsValid(name) ? _users[name].Id : null)
                );
    }

    public void Check()
    {
        FleetData fleet = world.Fleet;
        if (
            !fleet
                .Users.Users.Values.Select(user => (user.Id, user.IsOff, user.Note))
                .SequenceEqual(_users.Values.Select(user => (user.Id, user.IsOff, user.Note)))
        )
        {
            world.Fail(Invariant.UserChangesAreKept, "The users differ from the result of the acknowledged changes in their order.");
            return;
        }

        foreach (FleetUser user in fleet.Users.Users.Values)
        {
            ulong used = Balance.Of(user, fleet.Traffic, world.UnixMs).UsedBytes;
            ulong passed = BytesOf(_users[user.Name]);
            if (used != passed)
            {
                world.Fail(Invariant.TrafficIsCounted, $"{user.Name} has passed {passed} bytes in this period, and {used} are counted.");
            }

            if (user.IsUsedUp(world.UnixMs) != passed >= QuotaBytes)
            {
                world.Fail(Invariant.QuotaIsEnforced, $"{user.Name} has passed {passed} of {QuotaBytes} bytes, and is judged otherwise.");
            }
        }
    }

    private static long PeriodOf(UserRecord user, long unixMs) =>
        user.ResetDays == 0 ? 0 : (unixMs - World.StartUnixMs) / (user.ResetDays * TimeSpan.MillisecondsPerDay);

    private static uint HourOn(Server server) => (uint)(server.Process!.Proposer.NowUnixMs / TimeSpan.MillisecondsPerHour);

    private ulong BytesOf(UserRecord user) => _bytes.GetValueOrDefault((user.Id, PeriodOf(user, world.UnixMs)));

    private bool IsValid(string name) =>
        _users.GetValueOrDefault(name) is { IsOff: false } user && world.UnixMs < user.ExpiresUnixMs && BytesOf(user) < QuotaBytes;

    /// <summary>A voter that has just been added or removed reports once the state knows its role.</summary>
    private bool CanReport(Server server) =>
        server is { IsConnected: true, Member: { } node } && world.Fleet.Membership.Votes(node) == world.Log.Voters.Contains(server);

    private void Flush(Server server)
    {
        _lastReports.Remove(server, out SentReport? last);
        List<Transfer> transfers = _unreported.FindAll(pass => pass.Server == server);
        _unreported.RemoveAll(pass => pass.Server == server);
        Expect(transfers);

        // The book repeats a report until the state shows it. If the state refuses it, the missing bytes break the invariant.
        for (int attempt = 0; attempt < 4; attempt++)
        {
            if (server.Process!.Book.Next(world.Fleet.Traffic.Servers.GetValueOrDefault(server.Name, ServerTraffic.None)) is { } report)
            {
                // A node that has restarted still has its last report on disk. It must count again only if a restore has lost it.
                if (last is { IsLost: true } && report.Number == last.Number)
                {
                    last.IsLost = false;
                    world.Note($"{server.Name} {RepeatsReport}");
                    Expect(last.Transfers);
                }

                _lastReports[server] = new SentReport(report.Number, world.Now, transfers);
                server.Process.Proposer.TryForward(new Command { ReportTraffic = report });
            }
        }
    }

    private void Expect(List<Transfer> transfers)
    {
        _reported.AddRange(transfers);
        foreach ((_, string id, long period, ulong bytes) in transfers)
        {
            _bytes[(id, period)] = _bytes.GetValueOrDefault((id, period)) + bytes;
        }
    }

    private void Pass(Server server, UserRecord user, ulong bytes)
    {
        // A stated limit: a server that is cut off may have no way to tell that its clock is wrong.
        if (
            server is { Works: true, IsEntry: false }
            && (server.IsConnected || server.ClockOffset == TimeSpan.Zero)
            && server.Replica.View.Fleet.Users.Users.GetValueOrDefault(user.Name) is { } known
            && known.Id == user.Id
            && known.IsServed(server.Process!.Proposer.NowUnixMs)
        )
        {
            server.Process.Book.Add(HourOn(server), [(known.Number, bytes / 8, bytes - (bytes / 8))]);
            _unreported.Add(new Transfer(server, user.Id, PeriodOf(user, world.UnixMs), bytes));
        }
    }

    private void Add(NodeProcess voter, string name)
    {
        int serial = ++_serial;
        var user = new UserRecord
        {
            Name = name,
            Id = new Guid(serial, 0, 0, new byte[8]).ToString(),
            Groups = serial % 2 == 0 ? Group : "",
            QuotaBytes = QuotaBytes,
            ResetDays = (uint)(serial % 3 * 15),
            CountedFromUnixMs = World.StartUnixMs,
            ExpiresUnixMs = world.UnixMs + ((serial % 4 == 0 ? 20 : 3_000) * TimeSpan.MillisecondsPerDay),
        };
        Send(
            voter,
            new Command
            {
                SaveUsers = new SaveUsers { Users = { user.Clone() }, AreNew = true },
            },
            $"add {name}",
            () => _users[name] = user
        );
    }

    private void Patch(NodeProcess voter, string name, PatchUser patch)
    {
        patch.Name = name;
        Send(voter, new Command { PatchUser = patch }, $"edit {patch}", () =>
        {
            if (!_users.TryGetValue(name, out UserRecord? user))
            {
                world.Fail(Invariant.UserChangesAreKept, $"An edit of the removed user {name} was acknowledged.");
                return;
            }

            (user.IsOff, user.Note) = (patch.HasIsOff ? patch.IsOff : user.IsOff, patch.HasNote ? patch.Note : user.Note);
        });
    }

    private void Send(NodeProcess voter, Command command, string text, Action acknowledged)
    {
        world.Note($"at {voter.Description.Name}: {text}");
        if (voter.Request(command))
        {
            acknowledged();
        }
    }

    private sealed record Transfer(Server Server, string Id, long Period, ulong Bytes);

    private sealed record SentReport(ulong Number, TimeSpan At, List<Transfer> Transfers)
    {
        /// <summary>Whether a backup from before the report has been restored.</summary>
        public bool IsLost { get; set; }
    }
}
