using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>A snapshot of a typed state that fails unless its JSON restores that state, so that the node then retains its log.</summary>
internal sealed class VerifiedSnapshot : IStateMachineSnapshot
{
    private const int SegmentBytes = 64 << 10;

    private readonly object _state;
    private readonly JsonTypeInfo _type;
    private readonly SnapshotReader _reader;
    private readonly (Pipe, StateFingerprint)? _copy;

    /// <summary>Captures a state. A mutable one is serialized at once, before the next command changes it.</summary>
    public VerifiedSnapshot(object state, SnapshotReader reader)
    {
        (_state, _type, _reader) = (state, reader.Type, reader);
        _copy = StateShape.Of(_type).IsMutable ? Serialize(CancellationToken.None) : null;
    }

    /// <summary>The problems of the state's type, and those that only its initial value shows.</summary>
    public static List<ShapeProblem> FindProblems(object initial, SnapshotReader reader)
    {
        List<ShapeProblem> problems = [.. StateShape.Of(reader.Type).Problems];
        try
        {
            if (!problems.Exists(static problem => problem.PreventsRestore))
            {
                using var snapshot = new VerifiedSnapshot(initial, reader);
                snapshot.WriteTo(Stream.Null, CancellationToken.None);
            }
        }
        catch (NotSupportedException error)
        {
            problems.Add(new(PreventsRestore: true, error.Message));
        }

        return problems;
    }

    /// <exception cref="NotSupportedException">The snapshot would not restore the state.</exception>
    public void WriteTo(Stream content, CancellationToken cancellationToken)
    {
        (Pipe json, StateFingerprint original) = _copy ?? Serialize(cancellationToken);
        foreach (string member in original.FindInvalidText())
        {
            _reader.ReportInvalidText(member);
        }

        json.Reader.TryRead(out ReadResult all);
        json.Reader.AdvanceTo(all.Buffer.Start);
        using Stream input = PipeReader.Create(all.Buffer).AsStream();
        StateFingerprint restored = Explain(() => new StateFingerprint(_reader.Read(input), _type, cancellationToken));
        if (original.FindDifference(restored) is { } difference)
        {
            throw new NotSupportedException(difference);
        }

        foreach (string member in original.FindChangedComparers(restored))
        {
            _reader.ReportChangedComparer(member);
        }

        foreach (ReadOnlyMemory<byte> segment in all.Buffer)
        {
            content.Write(segment.Span);
        }
    }

    public void Dispose() { }

    /// <summary>The pipe is a buffer that, unlike an array, can exceed 2 GiB.</summary>
    private (Pipe, StateFingerprint) Serialize(CancellationToken cancellationToken) =>
        Explain(() =>
        {
            var json = new Pipe(new PipeOptions(pauseWriterThreshold: 0, minimumSegmentSize: SegmentBytes));
            using Stream output = json.Writer.AsStream();
            JsonSerializer.Serialize(output, _state, _type);
            return (json, new StateFingerprint(_state, _type, cancellationToken));
        });

    private T Explain<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException))
        {
            IEnumerable<string> causes = StateShape
                .Of(_type)
                .Problems.Where(static problem => problem.PreventsRestore)
                .Select(static problem => problem.Text);
            throw new NotSupportedException(string.Join(' ', [.. causes, $"The round trip through JSON failed: {error.Message}"]), error);
        }
    }
}
