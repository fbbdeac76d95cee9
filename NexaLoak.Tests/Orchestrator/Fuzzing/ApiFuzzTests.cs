using System.Reflection;
using System.Text;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>The JSON bodies of every API operation, up to the request record.</summary>
public sealed class ApiFuzzTests
{
    [Test]
    public void Bodies()
    {
        ApiOperation[] operations =
        [
            .. NodeTypes
                .All.Where(type => type.Name.EndsWith("Operations", StringComparison.Ordinal))
                .SelectMany(type => type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
                .Select(field => field.GetValue(null))
                .OfType<ApiOperation>()
                .Where(operation => operation.HasJsonBody)
                .OrderBy(operation => operation.Id, StringComparer.Ordinal),
        ];
        var values = new JsonMutator(["""["a", 1, true, "2030-01-01T00:00:00Z", "9999-12-31T23:59:59-14:00", ["a"], {"a": 1}]"""]);
        Fuzzer.Run(
            1_000,
            random =>
            {
                // The first byte selects the operation.
                int number = random.Next(operations.Length);
                IEnumerable<string> fields = operations[number]
                    .RequestType.Fields()
                    .Where(field => !operations[number].Route.Parameters.Contains(field.Name) && (field.IsRequired || random.Next(4) == 0))
                    .Select(field => $"\"{field.Name}\":{values.Value(random)}");
                byte[] body = Encoding.UTF8.GetBytes($"{{{string.Join(',', fields)}}}");
                return [(byte)number, .. random.Next(4) == 0 ? ByteMutator.Mutate(random, body) : body];
            },
            input => Bind(operations[input[0] % operations.Length], input[1..])
        );
    }

    private static bool Bind(ApiOperation operation, byte[] body)
    {
        using var stream = new MemoryStream(body);
        HttpRequest request = new DefaultHttpContext { Request = { Path = "/a", Body = stream } }.Request;
        foreach (string name in operation.Route.Parameters)
        {
            request.RouteValues[name] = "1";
        }

        _ = Fuzzer.Result(BodyFields.ReadAsync(request));
        return RequestBinder.Bind(Fuzzer.Result(V2Input.ReadAsync(operation, request)), operation.RequestType) is not null;
    }
}
