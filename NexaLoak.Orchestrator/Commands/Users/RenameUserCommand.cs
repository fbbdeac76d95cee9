using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users rename</c>.</summary>
internal static class RenameUserCommand
{
    public static Command Build(Argument<string> name)
    {
        var newName = new Argument<string>("NEW_NAME") { Description = "The new name." };
        var command = new Command("rename", "Change a user's name. The links keep working.")
        {
            name,
            newName,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, async node =>
                {
                    var request = new RenameUserRequest(arguments.GetRequiredValue(name), arguments.GetRequiredValue(newName));
                    UserResponse user = await node.CallAsync(UserOperations.Rename, request, cancellation);
                    return node.WantsJson
                        ? JsonSerializer.Serialize(user, OperationMessages.ForClient(UserOperations.Rename.ResponseType!))
                        : $"{request.Name} is now {user.Name}. The links keep working.";
                }));
        return command.WithExamples("nexaloak users rename alice alice-smith");
    }
}
