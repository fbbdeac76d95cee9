using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Testing;

/// <summary>State machines of each kind with the same rule: no command is 13. A command is a number in JSON.</summary>
internal static class RuledMachines
{
    public const string Broken = "A rule is broken: 13 is unlucky.";

    public enum Kind
    {
        Typed,
        HandWritten,
        Asynchronous,
    }

    public static byte[] Encode(int command) => JsonSerializer.SerializeToUtf8Bytes(command);

    public static object Create(Kind kind) =>
        kind switch
        {
            Kind.Typed => new Typed(),
            Kind.HandWritten => new HandWritten(),
            _ => new Asynchronous(),
        };

    private static string? Check(int last) =>
        last switch
        {
            13 => "13 is unlucky.",
            99 => throw new ArithmeticException("The rule has a bug."),
            _ => null,
        };

    public sealed record Latest(int Number);

    /// <summary>Throws on a negative command, and allows that below -1.</summary>
    public sealed class Typed(int initial = 0) : JsonStateMachine<Latest, int, int>(new(initial))
    {
        public int Checks { get; private set; }

        protected override (Latest, int) Apply(Latest state, int command) =>
            command switch
            {
                -1 => throw new InvalidOperationException("Not allowed."),
                < 0 => throw new FormatException("Allowed."),
                _ => (new(command), command),
            };

        protected override string? FindBrokenRule(Latest state)
        {
            Checks++;
            return Check(state.Number);
        }

        protected override bool AllowsException(Exception error) => error is FormatException;
    }

    public sealed class HandWritten : ISnapshotStateMachine, IStateRules
    {
        public bool BreaksOnRestore { get; init; }

        private int Last { get; set; }

        public ReadOnlyMemory<byte> Apply(in Entry entry) => Encode(Last = JsonSerializer.Deserialize<int>(entry.Payload.Span));

        public IStateMachineSnapshot Capture()
        {
            byte[] saved = Encode(Last);
            return StateMachineSnapshot.WrittenBy(content => content.Write(saved));
        }

        public void Restore(Stream content) => Last = BreaksOnRestore ? 13 : JsonSerializer.Deserialize<int>(content);

        public ValueTask<string?> FindBrokenRuleAsync(CancellationToken cancellationToken) => new(Check(Last));
    }

    public sealed class Asynchronous : IAsyncStateMachine, IStateRules
    {
        private HandWritten _state = new();

        public bool BreaksOnRestore { get; init; }

        public bool BreaksInBatches { get; init; }

        public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
        {
            int count = 0;
            foreach (Entry command in batch)
            {
                _state.Apply(BreaksInBatches && ++count > 1 ? command with { Payload = Encode(13) } : command);
            }

            return default;
        }

        public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => new(_state.Capture());

        public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
        {
            _state = new() { BreaksOnRestore = BreaksOnRestore };
            _state.Restore(content);
            return default;
        }

        public ValueTask<string?> FindBrokenRuleAsync(CancellationToken cancellationToken) => _state.FindBrokenRuleAsync(cancellationToken);
    }
}
