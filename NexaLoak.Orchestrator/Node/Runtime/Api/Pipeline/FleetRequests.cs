using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>
/// Replicates a caller's commands from any voter, and returns the state machine's reply. A command with an unknown outcome is sent again
/// under the same ID. In a dry run the commands are applied to the request's copy of the state instead.
/// </summary>
internal sealed class FleetRequests(FleetState state, FleetProposer proposer, TimeProvider time, IVoterReferral? referral = null)
{
    /// <summary>The error for a change that no leader has received.</summary>
    public static readonly Message NoLeader = Message.Of(
        "no_leader",
        $"This server has no leader, so it cannot accept changes. Check 'nexaloak status', and try again later or on another voter."
    );

    private const int IdBytes = 16;

    // A new fleet agrees within a second or two of its first leader.
    private static readonly TimeSpan AgreementTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether the current request is a dry run. The caller must then skip every side effect that is not a command.</summary>
    public static bool IsDryRun => RequestContext.Current is { IsDryRun: true };

    /// <summary>The current state. In a dry run it includes the simulated commands.</summary>
    public FleetData Fleet => RequestContext.Current?.SimulatedFleet ?? state.View.Fleet;

    /// <summary>Waits until the fleet carries out commands of a kind.</summary>
    /// <exception cref="OperatorException">It does not soon, or this is an exit node.</exception>
    public Task WaitForAgreementAsync(Command.KindOneofCase kind, CancellationToken cancellationToken) =>
        WaitUntilActiveAsync(fleet => CommandKinds.IsAgreed(fleet, kind), cancellationToken);

    /// <summary>The same for a <see cref="FleetVersion"/>.</summary>
    public Task WaitForVersionAsync(int version, CancellationToken cancellationToken) =>
        WaitUntilActiveAsync(fleet => FleetVersion.IsActive(fleet, version), cancellationToken);

    private async Task WaitUntilActiveAsync(Func<FleetData, bool> isActive, CancellationToken cancellationToken)
    {
        if (referral is not null)
        {
            throw new OperatorException(referral.Message);
        }

        if (!await WaitAsync(isActive, AgreementTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw new OperatorException(
                Message.Of(
                    "command_inactive",
                    $"This command is not active in the fleet yet. The servers must agree on it: run the same version on all of them, with "
                        + $"a leader, and after an upgrade run {Advised.FinishUpgrade():finish}."
                )
            )
            {
                Error = ApiError.UpgradeUnfinished,
            };
        }
    }

    /// <summary>Waits until the fleet's state is as it should be; false when it is not in time.</summary>
    public Task<bool> WaitAsync(Func<FleetData, bool> holds, TimeSpan limit, CancellationToken cancellationToken) =>
        RequestContext.Current?.SimulatedFleet is { } simulated
            ? Task.FromResult(holds(simulated))
            : state.WaitAsync(holds, limit, time, cancellationToken);

    /// <summary>Has a command carried out.</summary>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public Task<CommandReply> SendAsync(Command command, CancellationToken cancellationToken) =>
        SendAsync(command, DefaultTimeout, cancellationToken);

    /// <summary>The same for one that keeps the servers busy.</summary>
    /// <param name="command">The command.</param>
    /// <param name="timeout">How long it may take.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public async Task<CommandReply> SendAsync(Command command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await WaitForAgreementAsync(command.KindCase, cancellationToken).ConfigureAwait(false);
        RequestContext? context = RequestContext.Current;
        if (context is { IsDryRun: true })
        {
            command.TimeUnixMs = proposer.NowUnixMs;
            (context.SimulatedFleet, CommandReply simulated) = FleetCommands.Apply(Fleet, command, committedTerm: 0);
            return Checked(simulated);
        }

        context?.Stamp(command);
        CommandReply reply = await ReplicateAsync(command, timeout, cancellationToken).ConfigureAwait(false);
        context?.HasChanged = true;
        return reply;
    }

    /// <summary>Replicates a command as it is. Only the pipeline calls this.</summary>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public async Task<CommandReply> ReplicateAsync(Command command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        command.RequestId = command.RequestId.IsEmpty ? ByteString.CopyFrom(RandomNumberGenerator.GetBytes(IdBytes)) : command.RequestId;
        long begun = time.GetTimestamp();
        bool sent = false;
        while (time.GetElapsedTime(begun) < timeout)
        {
            (CommandReply? answer, bool isLost) = await TryAsync(command, cancellationToken).ConfigureAwait(false);
            if (answer is not null)
            {
                return Checked(answer);
            }

            sent |= isLost;
            await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        }

        throw new OperatorException(
            sent
                ? Message.Of(
                    "no_answer",
                    $"The fleet did not answer within {Math.Round(timeout.TotalSeconds):seconds} s; the command may still be carried out. "
                        + $"Check 'nexaloak status', then try again."
                )
                : NoLeader
        )
        {
            Error = sent ? ApiError.OutcomeUnknown : ApiError.NoLeader,
        };
    }

    /// <summary>Returns the reply to an accepted command.</summary>
    /// <exception cref="OperatorException">The command was refused.</exception>
    public static CommandReply Checked(CommandReply reply) =>
        reply.Accepted
            ? reply
            : throw new OperatorException(ReasonOf(reply))
            {
                Error = reply.Refusal switch
                {
                    RefusalKind.Invalid => ApiError.InvalidRequest,
                    RefusalKind.NotFound => ApiError.NotFound,
                    RefusalKind.AlreadyExists => ApiError.AlreadyExists,
                    _ => ApiError.Conflict,
                },
            };

    private static Message ReasonOf(CommandReply reply) =>
        new(reply.Reason, reply.Code.NullIfEmpty(), reply.Arguments.ToDictionary(one => one.Name, one => new Message(one.Text)));

    private async Task<(CommandReply? Answer, bool IsLost)> TryAsync(Command command, CancellationToken cancellationToken)
    {
        try
        {
            return (await proposer.ForwardAsync(command, cancellationToken).ConfigureAwait(false), IsLost: false);
        }
        catch (ProposalDroppedException error) when (error.Reason is ProposalStatus.TooLarge)
        {
            throw new OperatorException(error.Message, error) { Error = ApiError.TooLarge };
        }
        catch (Exception error) when (error is NotLeaderException or ProposalDroppedException or OutcomeUnknownException)
        {
            return (null, error is OutcomeUnknownException);
        }
    }
}
