using System.Text;

namespace NexaLoak.Orchestrator.Demo.Emulators.Faults;

/// <summary>A fault that was set.</summary>
internal sealed class ActiveFault(long id, FaultRule rule, long setAt)
{
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _hanging;
    private int _hits;

    /// <summary>Names the fault.</summary>
    public long Id { get; } = id;

    /// <summary>Which requests meet it.</summary>
    public FaultRule Rule { get; } = rule;

    /// <summary>Timestamp of its setting.</summary>
    public long SetAt { get; } = setAt;

    /// <summary>Requests that met it.</summary>
    public int Hits => Volatile.Read(ref _hits);

    /// <summary>Requests that wait at it now.</summary>
    public int Hanging => Volatile.Read(ref _hanging);

    /// <summary>Whether it met as many requests as it should.</summary>
    public bool IsUsedUp => Hits >= Rule.Count;

    /// <summary>Counts a request that met it.</summary>
    public void Hit() => Interlocked.Increment(ref _hits);

    /// <summary>Lets the requests that wait go on.</summary>
    public void Release() => _removed.TrySetResult();

    /// <summary>Waits for the fault's time, or until it is removed.</summary>
    public async Task HangAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _hanging);
        try
        {
            TimeSpan limit = Rule.Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : Timeout.InfiniteTimeSpan;
            using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await Task.WhenAny(_removed.Task, Task.Delay(limit, time, end.Token));
            await end.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            Interlocked.Decrement(ref _hanging);
        }
    }

    /// <summary>Does what the fault does before its request is carried out, the same for all services.</summary>
    /// <param name="context">The request.</param>
    /// <param name="server">What the service calls itself in its pages.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stopping">Ends a hang.</param>
    /// <returns>The end of the request, or <c>null</c> when it goes on.</returns>
    public async Task<Interruption?> BeginAsync(HttpContext context, string server, TimeProvider time, CancellationToken stopping)
    {
        switch (Rule.Kind)
        {
            case FaultKind.HangBefore:
                await HangAsync(time, stopping);
                return null;
            case FaultKind.DropBefore:
                context.Abort();
                return new Interruption(Status: null);
            case FaultKind.ServerError:
                context.Response.StatusCode = StatusCodes.Status500InternalServerError;
                context.Response.ContentType = "text/html; charset=UTF-8";
                await context.Response.Body.WriteAsync(Encoding.ASCII.GetBytes(
                    "<html>\r\n<head><title>500 Internal Server Error</title></head>\r\n<body>\r\n<center><h1>500 Internal Server Error</h1></center>\r\n"
                    + $"<hr><center>{server}</center>\r\n</body>\r\n</html>\r\n"), stopping);
                return new Interruption(StatusCodes.Status500InternalServerError);
            default:
                return null;
        }
    }

    /// <summary>Does what the fault does once its request was carried out.</summary>
    /// <returns>Whether the connection was dropped instead of an answer.</returns>
    public async Task<bool> EndAsync(HttpContext context, TimeProvider time, CancellationToken stopping)
    {
        if (Rule.Kind == FaultKind.HangAfter)
        {
            await HangAsync(time, stopping);
        }

        if (Rule.Kind == FaultKind.DropAfter)
        {
            context.Abort();
        }

        return Rule.Kind == FaultKind.DropAfter;
    }
}
