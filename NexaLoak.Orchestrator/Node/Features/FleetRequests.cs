using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// Takes an operator's commands to the leader from whichever node he asked, and brings back what the fleet's state made of them. A command of which nobody knows what
/// became is sent again, so it may be carried out twice: it has to be one for which that makes no difference.
/// </summary>
internal sealed class FleetRequests(FleetState state, FleetProposer proposer, TimeProvider time, IVoterReferral? referral = null)
{
    /// <summary>The error for a change that no leader has received.</summary>
    public const string NoLeader =
        "The fleet has no leader, and changes nothing without one. Look at 'nexaloak status', and try again when there is one.";

    private const int IdBytes = 16;

    // A new fleet agrees within a second or two of its first leader.
    private static readonly TimeSpan Agreeing = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits until the fleet carries out commands of a kind.</summary>
    /// <exception cref="OperatorException">It does not soon, or this is an exit node.</exception>
    public async Task WaitForAgreementAsync(Command.KindOneofCase kind, CancellationToken cancellationToken)
    {
        if (referral is not null)
        {
            throw new OperatorException(referral.Message);
        }

        if (!await WaitAsync(fleet => CommandKinds.IsAgreed(fleet, kind), Agreeing, cancellationToken).ConfigureAwait(false))
        {
            throw new OperatorException(
                "This command is not active in the fleet yet. The servers must agree on it: run the same version on all of them, "
                + "with a leader, and after an upgrade run 'nexaloak upgrade finish'.");
        }
    }

    /// <summary>Waits until the fleet's state is as it should be; false when it is not in time.</summary>
    public Task<bool> WaitAsync(Func<FleetData, bool> holds, TimeSpan limit, CancellationToken cancellationToken) => state.WaitAsync(holds, limit, cancellationToken);

    /// <summary>Checks by the state of now whether a command would be carried out.</summary>
    /// <exception cref="OperatorException">It would be refused.</exception>
    public void Try(Command command)
    {
        command.TimeUnixMs = proposer.NowUnixMs;
        CommandReply reply = FleetCommands.Apply(state.View.Fleet, command, committedTerm: 0).Reply;
        if (!reply.Accepted)
        {
            throw new OperatorException(reply.Reason);
        }
    }

    /// <summary>Has a command carried out.</summary>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public Task<CommandReply> SendAsync(Command command, CancellationToken cancellationToken) => SendAsync(command, UsualPatience, cancellationToken);

    /// <summary>The same for one that keeps the servers busy.</summary>
    /// <param name="command">The command.</param>
    /// <param name="patience">How long it may take.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public async Task<CommandReply> SendAsync(Command command, TimeSpan patience, CancellationToken cancellationToken)
    {
        await WaitForAgreementAsync(command.KindCase, cancellationToken).ConfigureAwait(false);
        Errand? errand = Errand.Current;
        (command.Author, command.Action) = (errand?.Author ?? "", errand?.Action ?? "");
        command.RequestId = ByteString.CopyFrom(errand?.NextId() ?? RandomNumberGenerator.GetBytes(IdBytes));
        long begun = time.GetTimestamp();
        bool sent = false;
        while (time.GetElapsedTime(begun) < patience)
        {
            (CommandReply? answer, bool isLost) = await TryAsync(command, cancellationToken).ConfigureAwait(false);
            if (answer is not null)
            {
                return answer.Accepted ? answer : throw new OperatorException(answer.Reason);
            }

            sent |= isLost;
            await Task.Delay(Again, time, cancellationToken).ConfigureAwait(false);
        }

        throw new OperatorException(sent
            ? $"The fleet did not answer within {patience.TotalSeconds:0} s; the command may still be carried out. Look at 'nexaloak status', then try again."
            : NoLeader);
    }

    private async Task<(CommandReply? Answer, bool IsLost)> TryAsync(Command command, CancellationToken cancellationToken)
    {
        try
        {
            return (await proposer.ForwardAsync(command, cancellationToken).ConfigureAwait(false), IsLost: false);
        }
        catch (ProposalDroppedException error) when (error.Reason is ProposalStatus.TooLarge)
        {
            throw new OperatorException(error.Message, error);
        }
        catch (Exception error) when (error is NotLeaderException or ProposalDroppedException or OutcomeUnknownException)
        {
            return (null, error is OutcomeUnknownException);
        }
    }
}
