using System.Collections.Concurrent;
using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Shell;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>
/// Brings single rented servers from one stage to the next. Whatever it does may have been done already, by a leader that died before he could say so: so it looks first.
/// </summary>
internal sealed partial class MachineWorker(
    FleetState state, FleetProposer proposer, IRaft raft, SetUpKeys keys, ServerSetUp setUp, MachineLocator locator,
    ProviderErrors errors, CloudPauses pauses, TimeProvider time, ILogger<MachineWorker> logger)
{
    // What fails so often on one server may work on another.
    private const int MostFailures = 3;

    // After a lost answer, or a change of leader, a provider may take as long until his list shows what he has made.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    // A server that has joined starts its services before the fleet hears it.
    private static readonly TimeSpan Starting = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RestAfterFailure = TimeSpan.FromSeconds(20);

    // An order waits so long for a provider that does not respond or asks for a delay. Then it goes elsewhere.
    private static readonly TimeSpan ProviderWait = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PauseAfterOutage = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ListingWait = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(30);

    // When somebody may have ordered last, as far as this leader knows.
    private readonly ConcurrentDictionary<string, long> _asked = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _failures = new(StringComparer.Ordinal);

    /// <summary>Does what there is to do for a server at its present stage.</summary>
    /// <returns>How long to leave it alone.</returns>
    public async Task<TimeSpan> WorkAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        // Going on would take the namesake for this server, and giving up would remove it.
        if (machine.IsComing && MachineMembers.IsNameTaken(state.View.Fleet, machine))
        {
            return await TellAsync(machine, "another server has joined under its name", Pause, term, lost).ConfigureAwait(false);
        }

        try
        {
            if (machine.Stage < MachineStage.Joined && state.View.Fleet.Membership.IsKnownToTaker(machine.OrderedUnixMs))
            {
                return await GiveUpAsync(
                    machine, "its SSH key was known to a compromised voter", isBurned: false, term, lost).ConfigureAwait(false);
            }

            if (machine.StageLimit is { } limit && proposer.NowUnixMs - machine.StageUnixMs > limit.TotalMilliseconds
                && !HasSucceeded(machine))
            {
                string why = string.Create(
                    CultureInfo.InvariantCulture,
                    $"not finished within {limit.TotalMinutes:0} minutes{(machine.Note.Length > 0 ? $": {machine.Note}" : "")}");
                return machine.ServedUnixMs != 0
                    ? await StepAsync(machine, MachineStage.Serving, step => step.Note = why, term, lost).ConfigureAwait(false)
                    : await GiveUpAsync(machine, why, isBurned: false, term, lost).ConfigureAwait(false);
            }

            if (RateLimitOn(machine) is { } rateLimit)
            {
                return await WaitForRateLimitAsync(machine, rateLimit, term, lost).ConfigureAwait(false);
            }

            // The old leader may go on for a moment. What he does not know any more he shall not do.
            await raft.ReadBarrierAsync(ReadConsistency.Leader, lost).ConfigureAwait(false);
            return await (machine.Stage switch
            {
                MachineStage.Ordered => CreateAsync(machine, plan, term, lost),
                MachineStage.Created => FindAddressAsync(machine, plan, term, lost),
                MachineStage.Addressed => ReachAsync(machine, plan, term, lost),
                MachineStage.Reached => InstallAsync(machine, plan, term, lost),
                MachineStage.Installed or MachineStage.Moving when machine.IsTest => TestAsync(machine, plan, term, lost),
                MachineStage.Installed => JoinAsync(machine, plan, term, lost),
                MachineStage.Joined => CheckAsync(machine, term, lost),
                MachineStage.Moving => MoveAsync(machine, plan, term, lost),
                _ => DeleteAsync(machine, plan, term, lost),
            }).ConfigureAwait(false);
        }
        catch (CloudException failure)
        {
            CloudProbe.Report(errors, machine.Cloud, failure);
            return await OnFailureAsync(machine, failure, term, lost).ConfigureAwait(false);
        }
        catch (CommandRefusedException refusal)
        {
            // If the stage has changed, an operator or the server itself came first. Otherwise the provider's answer is unusable.
            return state.View.Fleet.Machines.Machines.GetValueOrDefault(machine.Id) is { } now && now.Stage == machine.Stage
                ? await ReportAsync(now, refusal.Message, RestAfterFailure, term, lost).ConfigureAwait(false)
                : Pause;
        }
        catch (ScriptException failure)
        {
            return _failures.AddOrUpdate(machine.Id, 1, (_, failures) => failures + 1) < MostFailures
                ? await ReportAsync(machine, failure.Message, RestAfterFailure, term, lost).ConfigureAwait(false)
                : await GiveUpAsync(machine, failure.Message, isBurned: false, term, lost).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is ShellException or OperatorException)
        {
            // A server that is still booting refuses connections, which is no error.
            return machine.Stage == MachineStage.Addressed
                ? await TellAsync(machine, failure.Message, Pause, term, lost).ConfigureAwait(false)
                : await ReportAsync(machine, failure.Message, Pause, term, lost).ConfigureAwait(false);
        }
    }

    private TimeSpan AgeOf(Machine machine) => TimeSpan.FromMilliseconds(proposer.NowUnixMs - machine.StageUnixMs);

    // The longer a stage takes, the fewer of the provider's requests it uses.
    private TimeSpan PollDelay(Machine machine) =>
        TimeSpan.FromTicks(Math.Clamp(AgeOf(machine).Ticks / 10, Pause.Ticks, LongestPoll.Ticks));

    // The pause is replicated, so it also holds for the other servers of that provider, and for the next leader.
    private ClosedCloud? RateLimitOn(Machine machine) =>
        machine.Stage is MachineStage.Ordered or MachineStage.Created or MachineStage.Moving or MachineStage.Deleting
            && state.View.Fleet.Machines.PauseOf(machine.Cloud, proposer.NowUnixMs) is { Cause: PauseCause.RateLimit } pause
            ? pause
            : null;

    // An order gets no note here, because its first note means that a request may have been sent.
    private Task<TimeSpan> WaitForRateLimitAsync(Machine machine, ClosedCloud limit, ulong term, CancellationToken lost) =>
        machine.Stage != MachineStage.Ordered ? TellAsync(machine, limit.Reason, Pause, term, lost)
        : limit.UntilUnixMs - machine.StageUnixMs <= ProviderWait.TotalMilliseconds ? Task.FromResult(Pause)
        : GiveUpAsync(machine, limit.Reason, isBurned: false, term, lost, isRefused: true);

    // A stage also times out while the fleet has no leader, or lies in a backup. That is no fault of a server that works.
    private bool HasSucceeded(Machine machine)
    {
        FleetData fleet = state.View.Fleet;
        return machine.Stage == MachineStage.Joined && MachineMembers.MemberOf(fleet, machine) is { } node
            && InsideCheck.Of(fleet, node, proposer.NowUnixMs).IsFit is true;
    }

    private async Task<TimeSpan> CreateAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        const string Asking = "waiting for the provider";
        if (await locator.FindAsync(machine, plan, term, lost).ConfigureAwait(false) is { Server: var made })
        {
            return await StepAsync(machine, MachineStage.Created, step => step.MachineId = made.Id, term, lost).ConfigureAwait(false);
        }

        if (plan.Find(machine.Cloud) is not { } cloud || !cloud.Regions.Contains(machine.Region))
        {
            string why = $"the cloud config no longer has {machine.Place}";
            return await GiveUpAsync(machine, why, isBurned: false, term, lost).ConfigureAwait(false);
        }

        if (machine.Note.Length == 0)
        {
            // From here on there may be a server, and the next leader knows.
            await TellAsync(machine, Asking, Pause, term, lost).ConfigureAwait(false);
        }
        else if (_asked.GetOrAdd(machine.Id, _ => time.GetTimestamp()) is var asked && time.GetElapsedTime(asked) < Settling)
        {
            return Pause;
        }

        _asked[machine.Id] = time.GetTimestamp();
        string userData = FirstStart.Describe(keys.HostKeyOf(machine.Id), keys.LoginKeyOf(machine.Id), plan);
        var order = new ServerOrder(machine.Id, machine.Name, machine.Region, userData);
        RentedServer server = await cloud.CreateAsync(order with { Size = machine.Size, Image = machine.Image }, lost)
            .ConfigureAwait(false);
        await locator.RecordAsync(machine, cloud, term, lost).ConfigureAwait(false);
        return await StepAsync(machine, MachineStage.Created, step => step.MachineId = server.Id, term, lost).ConfigureAwait(false);
    }

    private async Task<TimeSpan> FindAddressAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        ListedServer? listed = await locator.FindAsync(machine, plan, term, lost).ConfigureAwait(false);
        if (listed is null && AgeOf(machine) >= ListingWait)
        {
            return await GiveUpAsync(machine, $"{machine.Cloud} does not list it", isBurned: false, term, lost).ConfigureAwait(false);
        }

        if (listed?.Server is not { IsRunning: true, Address.Length: > 0 } server)
        {
            bool isHeld = machine.Note.StartsWith(DeletionRules.HeldNote, StringComparison.Ordinal);
            if (!isHeld && plan.Find(machine.Cloud) is { } cloud
                && await cloud.FindCreateFailureAsync(machine.MachineId, lost).ConfigureAwait(false) is { } failure)
            {
                await pauses.PauseAsync(machine.Cloud, machine.Region, machine.Size, failure, lost).ConfigureAwait(false);
                return await GiveUpAsync(machine, failure.Message, isBurned: false, term, lost).ConfigureAwait(false);
            }

            return await TellAsync(machine, isHeld ? machine.Note : "", PollDelay(machine), term, lost).ConfigureAwait(false);
        }

        if (!FleetRules.IsAddress(server.Address))
        {
            string why = $"{machine.Cloud} reports '{server.Address}' as its IPv4 address";
            return await GiveUpAsync(machine, why, isBurned: false, term, lost).ConfigureAwait(false);
        }

        string? burned = InsideCheck.BlockedNeighborOf(state.View.Fleet, server.Address, proposer.NowUnixMs);
        return burned is null
            ? await StepAsync(machine, MachineStage.Addressed, step => step.Address = server.Address, term, lost).ConfigureAwait(false)
            : await GiveUpAsync(
                machine, $"its address {server.Address} is close to {burned}, which a censor has blocked", isBurned: false, term, lost)
                .ConfigureAwait(false);
    }

    private async Task<TimeSpan> ReachAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        await setUp.ReachAsync(machine, plan, lost).ConfigureAwait(false);
        return await StepAsync(machine, MachineStage.Reached, _ => { }, term, lost).ConfigureAwait(false);
    }

    private async Task<TimeSpan> InstallAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        LineQuality quality = await WithNewsAsync(machine, tell => setUp.InstallAsync(machine, plan, tell, lost), term, lost).ConfigureAwait(false);
        return quality.Complaint is { } complaint
            ? await GiveUpAsync(machine, complaint, isBurned: false, term, lost).ConfigureAwait(false)
            : await StepAsync(machine, MachineStage.Installed, step => step.Quality = quality.ToString(), term, lost).ConfigureAwait(false);
    }

    private async Task<TimeSpan> TestAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        ListedServer? listed = await locator.FindAsync(machine, plan, term, lost).ConfigureAwait(false);
        StepMachine step = await CloudTestSteps.NextAsync(machine, listed, lost).ConfigureAwait(false);
        await proposer.ProposeAsync(new Command { StepMachine = step }, term, lost).ConfigureAwait(false);
        return TimeSpan.Zero;
    }

    private async Task<TimeSpan> JoinAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        FleetNode? node = state.View.Fleet.Nodes.GetValueOrDefault(machine.Name);
        if (node is not null && state.View.Fleet.Server(node).IsConnected)
        {
            try
            {
                await setUp.CloseDoorAsync(machine, plan, lost).ConfigureAwait(false);
            }
            catch (ShellException refusal) when (refusal.IsLockedOut)
            {
                // The last leader has done so, and died before he could say it.
            }

            return await StepAsync(machine, MachineStage.Joined, _ => { }, term, lost).ConfigureAwait(false);
        }

        if (node is not null && proposer.NowUnixMs - node.RegisteredUnixMs < Starting.TotalMilliseconds)
        {
            return Pause;
        }

        await WithNewsAsync(
            machine,
            async tell =>
            {
                await setUp.JoinAsync(machine, plan, tell, lost).ConfigureAwait(false);
                return true;
            },
            term, lost).ConfigureAwait(false);
        return Pause;
    }

    private async Task<TimeSpan> CheckAsync(Machine machine, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.Nodes.GetValueOrDefault(machine.Name) is not { } node)
        {
            return await GiveUpAsync(machine, "it has left the fleet", isBurned: false, term, lost).ConfigureAwait(false);
        }

        // One that has served before goes the way of all banned servers.
        bool hasServed = machine.ServedUnixMs != 0;
        bool isBanned = fleet.Bans.IsStanding(node);
        InsideCheck check = InsideCheck.Of(fleet, node, proposer.NowUnixMs);
        return check.IsFit is true || (hasServed && isBanned)
            ? await StepAsync(machine, MachineStage.Serving, step => step.Quality = Joined(machine.Quality, check.Text), term, lost).ConfigureAwait(false)
            : !hasServed && (isBanned || check.IsFit is false) ? await GiveUpAsync(machine, check.Text, isBurned: true, term, lost).ConfigureAwait(false)
            : await TellAsync(machine, check.Text, Pause, term, lost).ConfigureAwait(false);
    }

    private async Task<TimeSpan> MoveAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        if (machine.NextAddress.Length == 0)
        {
            if (await locator.FindAsync(machine, plan, term, lost).ConfigureAwait(false) is not { Cloud.HasFurtherAddresses: true } listed)
            {
                throw new CloudException(CloudFailure.Invalid, "no entry of the cloud config can give it another address");
            }

            string[] known = [machine.Address, listed.Server.Address, .. state.View.Fleet.Machines.Burned.Keys];
            RentedServer server = Recorded(machine, listed) with { Address = machine.Address };
            string address = await listed.Cloud.AddAddressAsync(server, known, lost).ConfigureAwait(false);
            await StepAsync(
                    machine, MachineStage.Moving, step => (step.Address, step.Note) = (address, $"switching to {address}"), term, lost)
                .ConfigureAwait(false);
            return TimeSpan.Zero;
        }

        FleetData fleet = state.View.Fleet;
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RequestAddresses)
            && MachineMembers.MemberOf(fleet, machine) is { } node && node.Requested?.Address != machine.NextAddress)
        {
            var request = new RequestAddresses { Servers = { new ServerAddress { Name = node.Name, Address = machine.NextAddress } } };
            await proposer.ProposeAsync(new Command { RequestAddresses = request }, term, lost).ConfigureAwait(false);
        }

        return Pause;
    }

    private async Task<TimeSpan> DeleteAsync(Machine machine, CloudPlan plan, ulong term, CancellationToken lost)
    {
        long ageMs = proposer.NowUnixMs - machine.StageUnixMs;
        if (await locator.FindAsync(machine, plan, term, lost).ConfigureAwait(false) is not { } listed)
        {
            return ageMs >= Settling.TotalMilliseconds
                ? await StepAsync(machine, MachineStage.Gone, _ => { }, term, lost).ConfigureAwait(false)
                : Pause;
        }

        // A member that crashed before the order does not run here: the provider has reused its address.
        FleetNode? member = state.View.Fleet.Nodes.Values.FirstOrDefault(node =>
            (node.Address == listed.Server.Address || node.Address == machine.Address)
            && !(state.View.Fleet.Server(node).CrashedSince <= machine.OrderedUnixMs));
        if (member is not null)
        {
            string note = $"the member {member.Name} runs on it; 'nexaloak clouds forget {machine.Name}' keeps the server";
            return await TellAsync(machine, note, DeletionBackoff.After(ageMs), term, lost).ConfigureAwait(false);
        }

        await listed.Cloud.DeleteAsync(Recorded(machine, listed), lost).ConfigureAwait(false);

        // After a failure has ended, the confirmation need not wait for the backoff.
        TimeSpan delay = machine.Note.Length > 0 ? Pause : DeletionBackoff.After(ageMs);
        return await TellAsync(machine, "", delay, term, lost).ConfigureAwait(false);
    }

    private static RentedServer Recorded(Machine machine, ListedServer listed) =>
        listed.Server with { Order = machine.Id, RecordedAddress = machine.Address };

    private static string Joined(string line, string inside) => FleetRules.ToText(line.Length == 0 ? inside : $"{line.Split("; ")[0]}; {inside}");

    private async Task<TimeSpan> OnFailureAsync(Machine machine, CloudException failure, ulong term, CancellationToken lost)
    {
        bool mayPass = failure.Failure is CloudFailure.Transient or CloudFailure.Busy;
        bool isRateLimit = failure is { Failure: CloudFailure.Busy, RetryAfter: not null };
        if (machine.Stage == MachineStage.Ordered && (!mayPass || AgeOf(machine) + (failure.RetryAfter ?? TimeSpan.Zero) > ProviderWait))
        {
            TimeSpan atLeast = isRateLimit ? TimeSpan.Zero : PauseAfterOutage;
            await pauses.PauseAsync(machine.Cloud, machine.Region, machine.Size, failure, lost, atLeast).ConfigureAwait(false);
            return await GiveUpAsync(machine, failure.Message, isBurned: false, term, lost, isRefused: true).ConfigureAwait(false);
        }

        if (isRateLimit)
        {
            await pauses.PauseAsync(machine.Cloud, machine.Region, machine.Size, failure, lost).ConfigureAwait(false);
        }

        // The planner replaces a server that cannot get another address.
        if (machine.Stage == MachineStage.Moving && !mayPass && !machine.IsTest)
        {
            string note = FleetRules.ToText(failure.Message);
            LogNotMoved(machine.Name, note);
            return await StepAsync(machine, MachineStage.Serving, step => step.Note = note, term, lost).ConfigureAwait(false);
        }

        TimeSpan delay = machine.Stage == MachineStage.Deleting
            ? DeletionBackoff.After(proposer.NowUnixMs - machine.StageUnixMs, failure.RetryAfter)
            : TimeSpan.FromTicks(Math.Max(PollDelay(machine).Ticks, failure.RetryAfter?.Ticks ?? 0));
        return await ReportAsync(machine, failure.Message, delay, term, lost).ConfigureAwait(false);
    }

    private Task<TimeSpan> GiveUpAsync(
        Machine machine, string why, bool isBurned, ulong term, CancellationToken lost, bool isRefused = false)
    {
        // An order that a recovered log shows as unfinished may have finished, unless this leader saw that it has no server.
        bool hasNoServer = machine.Stage == MachineStage.Ordered && _asked.ContainsKey(machine.Id);
        if (DeletionRules.ArePaused(state.View.Fleet, term) && !hasNoServer && !machine.IsTest)
        {
            bool isNoted = machine.Note.StartsWith(DeletionRules.HeldNote, StringComparison.Ordinal);
            return TellAsync(machine, isNoted ? machine.Note : DeletionRules.HeldNote + why, RestAfterFailure, term, lost);
        }

        // No leader has asked for a server, so there is nothing to delete. With a revoked token, a deletion could never be confirmed.
        bool isUnsent = isRefused && machine.Note.Length == 0 && !_asked.ContainsKey(machine.Id);
        string failure = FleetRules.ToText(why.Replace(DeletionRules.HeldNote, "", StringComparison.Ordinal));
        LogGivenUp(machine.Name, machine.Place, failure);
        MachineStage next = isUnsent ? MachineStage.Gone : MachineStage.Deleting;
        return StepAsync(machine, next, step => (step.Failure, step.IsBurned) = (failure, isBurned), term, lost);
    }

    // Logs an error when it is new, and makes it the server's note, which 'status' and 'clouds' show.
    private Task<TimeSpan> ReportAsync(Machine machine, string error, TimeSpan rest, ulong term, CancellationToken lost)
    {
        if (FleetRules.ToText(error) is var note && note != machine.Note)
        {
            LogRetrying(machine.Name, MachineReview.Describe(machine), note);
        }

        return TellAsync(machine, error, rest, term, lost);
    }

    private async Task<TimeSpan> TellAsync(Machine machine, string news, TimeSpan rest, ulong term, CancellationToken lost)
    {
        string note = FleetRules.ToText(news);
        if (note != machine.Note)
        {
            await StepAsync(machine, machine.Stage, step => step.Note = note, term, lost).ConfigureAwait(false);
        }

        return rest;
    }

    private async Task<TimeSpan> StepAsync(Machine machine, MachineStage to, Action<StepMachine> tell, ulong term, CancellationToken lost)
    {
        var step = new StepMachine { Id = machine.Id, From = machine.Stage, To = to };
        tell(step);
        await proposer.ProposeAsync(new Command { StepMachine = step }, term, lost).ConfigureAwait(false);
        return TimeSpan.Zero;
    }

    // A script's last line is what people see of it while it runs. More than one a second would only fill the log.
    private async Task<T> WithNewsAsync<T>(Machine machine, Func<Action<string>, Task<T>> work, ulong term, CancellationToken lost)
    {
        string newest = "";
        Task<T> working = work(line => Volatile.Write(ref newest, line));
        string told = machine.Note;
        while (!working.IsCompleted)
        {
            await Task.WhenAny(working, Task.Delay(TimeSpan.FromSeconds(1), time, lost)).ConfigureAwait(false);
            lost.ThrowIfCancellationRequested();
            string line = FleetRules.ToText(Volatile.Read(ref newest));
            if (line.Length > 0 && line != told)
            {
                told = line;
                await StepAsync(machine, machine.Stage, step => step.Note = line, term, lost).ConfigureAwait(false);
            }
        }

        return await working.ConfigureAwait(false);
    }

    [LoggerMessage(LogLevel.Warning, "{Name} is {Stage}, and the fleet will retry after an error: {Reason}")]
    private partial void LogRetrying(string name, string stage, string reason);

    [LoggerMessage(LogLevel.Warning, "{Name} did not get a new address: {Reason}")]
    private partial void LogNotMoved(string name, string reason);

    [LoggerMessage(LogLevel.Warning, "The order for {Name} in {Place} has failed: {Reason}")]
    private partial void LogGivenUp(string name, string place, string reason);
}
