using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak admin branding</c>: the title and the support link that users see.</summary>
internal static class BrandingCommand
{
    private static readonly Option<string?> Title = new("--title")
    {
        Description = "The name of your service. An empty value restores the domain.",
        HelpName = "TEXT",
    };
    private static readonly Option<string?> Support = new("--support", "--support-url")
    {
        Description = "A URL, a Telegram @name or an email address. An empty value removes the link.",
        HelpName = "LINK",
    };
    private static readonly Option<string?> App = new("--app")
    {
        Description = "The app that the subscription page recommends, such as Streisand. An empty value restores the default.",
        HelpName = "NAME",
    };

    public static Command Build()
    {
        var command = new Command("branding", "Show or set the title and support link that users see.")
        {
            Title,
            Support,
            App,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak admin branding --title 'Example VPN' --support https://example.com/help");
        command.SetAction(
            (arguments, cancellation) =>
            {
                string[] changes =
                [
                    .. Parameter("title", arguments.GetValue(Title)),
                    .. Parameter("supportUrl", arguments.GetValue(Support)),
                    .. Parameter("app", arguments.GetValue(App)),
                ];
                return LocalNode.AskAsync(arguments, node =>
                    changes.Length == 0
                        ? node.GetAsync("branding", cancellation)
                        : node.PostAsync($"branding?{string.Join('&', changes)}", "", cancellation)
                );
            }
        );
        return command;
    }

    private static string[] Parameter(string name, string? value) => value is null ? [] : [$"{name}={Uri.EscapeDataString(value)}"];
}
