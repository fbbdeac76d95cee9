using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>
/// A child process as a stream: writes go to its standard input, and reads come from its standard output. It keeps the controlling
/// terminal, so it can prompt the operator. Disposing the stream kills the process.
/// </summary>
internal sealed class PipedProcess : Stream
{
    private readonly Process _process;
    private readonly Stream _input;
    private readonly Stream _output;
    private readonly Task<string> _error;
    private int _isDisposed;
    private bool _isDetached;

    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    public PipedProcess(IReadOnlyList<string> command, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        _process = Process.Start(start)!;
        (_input, _output) = (_process.StandardInput.BaseStream, _process.StandardOutput.BaseStream);
        _error = _process.StandardError.ReadToEndAsync();
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Completes when the process has exited.</summary>
    public Task WaitForExitAsync(CancellationToken cancellationToken) => _process.WaitForExitAsync(cancellationToken);

    /// <summary>Sends the parts in turn, closes standard input, and collects the remaining output until the process exits.</summary>
    public async Task<SshResult> FinishAsync(IEnumerable<Stream> input, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(_output, leaveOpen: true);
        Task<string> output = reader.ReadToEndAsync(cancellationToken);
        foreach (Stream part in input)
        {
            if (!await TrySendAsync(part, cancellationToken))
            {
                break;
            }
        }

        await _input.DisposeAsync();
        await WaitForExitAsync(cancellationToken);
        return new SshResult(_process.ExitCode, await output, await _error.WaitAsync(cancellationToken));
    }

    /// <summary>Reads standard output up to and including a line that contains the marker, or to its end.</summary>
    /// <returns>What was read, and the rest of the marker's line if there was one.</returns>
    public async Task<(string Text, string? AfterMarker)> ReadUntilAsync(string marker, CancellationToken cancellationToken)
    {
        // Byte by byte, so that what follows the line stays in the pipe.
        const int MaxLength = 1 << 16;
        var text = new StringBuilder();
        byte[] one = new byte[1];
        int lineStart = 0;
        while (text.Length < MaxLength && await ReadAsync(one, cancellationToken) == 1)
        {
            text.Append((char)one[0]);
            if (one[0] != '\n')
            {
                continue;
            }

            if (text.ToString(lineStart, text.Length - lineStart).Split(marker, 2) is [_, var rest])
            {
                return (text.ToString(), rest.Trim());
            }

            lineStart = text.Length;
        }

        return (text.ToString(), null);
    }

    public override int Read(byte[] buffer, int offset, int count) => _output.Read(buffer, offset, count);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _output.ReadAsync(buffer, cancellationToken);

    public override void Write(byte[] buffer, int offset, int count) => _input.Write(buffer, offset, count);

    /// <summary>
    /// Like a socket that its peer has just closed, this accepts bytes that the process no longer reads. The caller then finds the end of
    /// the output, after which an HTTP client repeats its request on a new connection.
    /// </summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        await TryWriteAsync(buffer, cancellationToken);

    /// <summary>Does nothing, because writes are not buffered.</summary>
    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>Closes standard input and waits a moment, for a process that then ends by itself.</summary>
    public void CloseInput(TimeSpan timeout)
    {
        _input.Dispose();
        _process.WaitForExit(timeout);
    }

    /// <summary>A handle of its standard input that the next child process inherits.</summary>
    public SafeHandle ShareInput() => InheritedPipes.Share(((PipeStream)_input).SafePipeHandle);

    /// <summary>Closes the pipes, and leaves the process running.</summary>
    public void Detach()
    {
        _isDetached = true;
        Dispose();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            if (!_isDetached)
            {
                _process.Kill();
            }

            _input.Dispose();
            _output.Dispose();
            _process.Dispose();
        }

        base.Dispose(disposing);
    }

    private async Task<bool> TrySendAsync(Stream part, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[1 << 16];
        while (await part.ReadAsync(buffer, cancellationToken) is > 0 and int count)
        {
            if (!await TryWriteAsync(buffer.AsMemory(0, count), cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> TryWriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        try
        {
            await _input.WriteAsync(bytes, cancellationToken);
            return true;
        }
        catch (IOException)
        {
            // The process has stopped reading. Its output and exit code tell whether that is a failure.
            return false;
        }
    }
}
