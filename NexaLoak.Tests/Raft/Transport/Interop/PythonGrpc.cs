using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Transport.Interop;

/// <summary>Runs a script beside this file with Debian's Python and gRPC; lines of JSON go in and come out.</summary>
internal sealed class PythonGrpc(ProgramRun run) : IDisposable
{
    private const string Interpreter = "/usr/bin/python3";

    /// <summary>Ends the test as skipped where the package is missing.</summary>
    public static async Task RequireAsync() =>
        Prerequisites.Require((await ProgramRun.RunCommandAsync([Interpreter, "-c", "import grpc"])).ExitCode == 0, "python3-grpcio");

    public static PythonGrpc Start(string script) =>
        new(ProgramRun.StartTree([Interpreter, Path.Combine(Repository.Root, "NexaLoak.Tests/Raft", "Transport", "Interop", script)]));

    public Task WriteLineAsync(object value) => run.Input.WriteLineAsync(JsonSerializer.Serialize(value));

    public void CloseInput() => run.Input.Close();

    public async Task<JsonElement> ReadLineAsync()
    {
        string? line = await run.ReadLineAsync();
        Assert.That(line, Is.Not.Null, () => $"the script ended: {run.ErrorText}");
        return JsonElement.Parse(line!);
    }

    public void Dispose() => run.Dispose();
}
