using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.StateMachine.Pieces;

namespace Raft.Core.StateMachine.Shapes;

/// <summary>A snapshot of a typed state that fails unless its JSON restores that state, so that the node then retains its log.</summary>
internal sealed class VerifiedSnapshot : IStateMachineSnapshot
{
    private const int SegmentBytes = 64 << 10;

    /// <summary>How much JSON of a collection is read back at once.</summary>
    private const int PieceBytes = 32 << 10;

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
    /// <exception cref="OutOfMemoryException">There is no memory for a piece, or for a copy that is needed.</exception>
    public void WriteTo(Stream content, CancellationToken cancellationToken)
    {
        if (_copy is { } copy)
        {
            VerifyWhole(() => copy, content, cancellationToken);
        }
        else if (_type.Options.ReferenceHandler is not null)
        {
            VerifyWhole(() => Serialize(cancellationToken), content, cancellationToken);
        }
        else if (!WriteInPieces(content, cancellationToken))
        {
            VerifyWhole(() => Serialize(cancellationToken), Stream.Null, cancellationToken);
        }
    }

    public void Dispose() { }

    private static bool IsCausedByState(Exception error) => error is not (OperationCanceledException or OutOfMemoryException);

    /// <summary>Writes all of the JSON, and returns whether it is verified.</summary>
    private bool WriteInPieces(Stream content, CancellationToken cancellationToken)
    {
        var check = new PieceCheck(_state, _reader, PieceBytes, cancellationToken);
        using var output = new PieceStream(content, check);
        try
        {
            JsonSerializer.Serialize(output, _state, _type);
        }
        catch (Exception error) when (IsCausedByState(error) && !output.HasDestinationFailed)
        {
            throw Explain(error);
        }

        return check.Finish();
    }

    private void VerifyWhole(Func<(Pipe, StateFingerprint)> serialize, Stream content, CancellationToken cancellationToken)
    {
        try
        {
            (Pipe json, StateFingerprint original) = serialize();
            json.Reader.TryRead(out ReadResult all);
            json.Reader.AdvanceTo(all.Buffer.Start);
            using Stream input = PipeReader.Create(all.Buffer).AsStream();
            StateFingerprint restored = Explain(() => new StateFingerprint(_reader.Read(input), _type, cancellationToken));
            if (_reader.Compare(original, restored) is { } difference)
            {
                throw new NotSupportedException(difference);
            }

            foreach (ReadOnlyMemory<byte> segment in all.Buffer)
            {
                content.Write(segment.Span);
            }
        }
        catch (OutOfMemoryException error)
        {
            throw new InsufficientMemoryException(
                "The node ran out of memory for a second copy of the state. A snapshot needs one only if the state is mutable, a "
                    + "constructor copies a large collection, or a member is not restored exactly. "
                    + "Correct that, or raise the memory limit.",
                error
            );
        }
    }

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
        catch (Exception error) when (IsCausedByState(error))
        {
            throw Explain(error);
        }
    }

    private NotSupportedException Explain(Exception error)
    {
        IEnumerable<string> causes = StateShape
            .Of(_type)
            .Problems.Where(static problem => problem.PreventsRestore)
            .Select(static problem => problem.Text);
        return new(string.Join(' ', [.. causes, $"The round trip through JSON failed: {error.Message}"]), error);
    }
}
