using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Providers.Shell;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Validates the user data of new servers against cloud-init's own schema, which is not part of this repository.</summary>
public sealed class UserDataSchemaTests
{
    private const string Variable = "NEXALOAK_OPENAPI";
    private const string FileName = "cloud-config.schema.json";

    [Test]
    public void The_user_data_is_valid()
    {
        JsonSchema schema = Load();
        var key = new SshKey(new byte[32]);

        foreach (
            CloudPlan plan in new CloudPlan[]
            {
                new(),
                new() { User = "admin", SshKeys = [key.PublicLine] },
            }
        )
        {
            JsonNode userData = JsonNode.Parse(FirstStart.Describe(key, key, plan).Split('\n', 2)[1])!;
            Assert.That(IsValid(userData), Is.True, userData.ToJsonString());

            userData["ssh_genkeytypes"] = new JsonArray();
            Assert.That(IsValid(userData), Is.False, "the schema rejects an empty list");
        }

        bool IsValid(JsonNode userData) => schema.Evaluate(JsonElement.Parse(userData.ToJsonString())).IsValid;
    }

    private static JsonSchema Load()
    {
        string directory = Prerequisites.Variable(Variable, "cloud-init-schema", "See docs/development/provider-contracts.md.");

        JsonNode document = JsonNode.Parse(File.ReadAllText(Path.GetFullPath(Path.Combine(directory, FileName), Repository.Root)))!;

        // The validator lacks draft 4. Only the module lists, which the user data does not set, are invalid in a later draft.
        document.AsObject().Remove("$schema");
        document["$defs"]!["modules_definition"] = false;
        return JsonSchema.FromText(document.ToJsonString(), new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
    }
}
