using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>While this node leads, listens to the operator's chats. The next leader goes on where this one stopped.</summary>
internal sealed partial class ChatController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    AlertPlanReader plans,
    ChatDesk desk,
    TimeProvider time,
    ILogger<ChatController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private (AlertPlan Plan, CancellationTokenSource End)? _session;
    private Task[] _listeners = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.NoteChat);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (Array.Find(_listeners, listener => listener.IsCompleted) is { } ended)
        {
            await ended.ConfigureAwait(false);
        }

        // Another document means other chats.
        AlertPlan plan = plans.Current;
        if (plan != _session?.Plan)
        {
            await EndRunAsync().ConfigureAwait(false);
            var end = CancellationTokenSource.CreateLinkedTokenSource(lost);
            _session = (plan, end);
            _listeners = [.. plan.Chats.Select(chat => ListenAsync(chat, term, end.Token))];
        }
    }

    /// <inheritdoc/>
    protected override async Task EndRunAsync()
    {
        if (_session is (_, var end))
        {
            await end.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(_listeners).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            end.Dispose();
            (_session, _listeners) = (null, []);
        }
    }

    private async Task ListenAsync(IChat chat, ulong term, CancellationToken stop)
    {
        string told = "";
        while (true)
        {
            try
            {
                string place = state.View.Fleet.Alerts.Chats.GetValueOrDefault(chat.Kind, "");
                await chat.ListenAsync(
                        place,
                        (message, cancellation) => desk.AnswerAsync(chat, message, cancellation),
                        (next, cancellation) =>
                            proposer.ProposeAsync(
                                new Command
                                {
                                    NoteChat = new NoteChat { Chat = chat.Kind, Place = next },
                                },
                                term,
                                cancellation
                            ),
                        stop
                    )
                    .ConfigureAwait(false);
            }
            catch (ChatException failure)
            {
                Health.ReportTransient(failure);
                if (failure.Message != told)
                {
                    told = failure.Message;
                    LogFailed(failure.Message);
                }

                await Task.Delay(Pause, Time, stop).ConfigureAwait(false);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "Failed to read chat messages; retrying: {Reason}")]
    private partial void LogFailed(string reason);
}
