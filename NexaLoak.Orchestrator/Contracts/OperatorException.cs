using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator;

/// <summary>An error that the operator can correct. The message is one line: what is wrong, where, and what to do.</summary>
internal sealed class OperatorException : Exception
{
    public OperatorException(string message)
        : base(message)
    {
    }

    public OperatorException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }

    public OperatorException(Message message, Exception? innerException = null)
        : base(message.Text, innerException) => Detail = message;

    /// <summary>The message, with a code if it has translations.</summary>
    public Message Detail
    {
        get => field ?? new(Message);
        private init;
    }

    /// <summary>How the API reports it.</summary>
    public ApiError Error { get; init; } = ApiError.Conflict;

    /// <summary>The request is wrong in any state of the fleet.</summary>
    public static OperatorException Invalid(Message message) => new(message) { Error = ApiError.InvalidRequest };

    /// <summary>The request names something that does not exist.</summary>
    public static OperatorException NotFound(Message message) => new(message) { Error = ApiError.NotFound };

    /// <summary>A server or an external service did not answer. The same request may succeed later.</summary>
    public static OperatorException Unavailable(Message message, Exception? cause = null) =>
        new(message, cause) { Error = ApiError.Unavailable };

    /// <summary>Runs a parser on the caller's input, and reports the parser's errors as an invalid request.</summary>
    public static T Validate<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (OperatorException error) when (error.Error == ApiError.Conflict)
        {
            throw new OperatorException(error.Detail, error) { Error = ApiError.InvalidRequest };
        }
    }
}
