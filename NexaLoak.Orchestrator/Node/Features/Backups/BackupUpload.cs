using System.Net.Http.Headers;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Backups;

/// <summary>Sends files to the operator's upload URL.</summary>
internal static class BackupUpload
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Uploads a file by HTTP PUT. Credentials in the URL become Basic authentication.</summary>
    /// <exception cref="HttpRequestException">The target has not accepted it.</exception>
    public static async Task PutAsync(HttpClient http, Uri url, HttpContent content, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, new UriBuilder(url) { UserName = "", Password = "" }.Uri);
        request.Content = content;
        if (url.UserInfo.Length > 0)
        {
            byte[] credentials = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo));
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
        }

        using HttpResponseMessage response = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Uploads a small file, because a backup may take longer than a caller waits.</summary>
    /// <returns>A warning if the target has not accepted it.</returns>
    public static async Task<Message?> TestAsync(Uri url, CancellationToken cancellationToken)
    {
        using HttpClient http = OutgoingHttp.Create(TestTimeout);
        using var content = new ByteArrayContent("This file tested the upload of backups. You can delete it.\n"u8.ToArray());
        try
        {
            await PutAsync(http, url, content, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception error)
            when (error is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            string reason = error is HttpRequestException { StatusCode: { } status } ? $"HTTP {(int)status}" : OutgoingHttp.Describe(error);
            return Message.Of(
                "upload_test_failed",
                $"The test upload to {url.Host:host} failed: {reason:reason}. "
                    + $"The URL must accept HTTP PUT with Basic authentication or none, as WebDAV does."
            );
        }
    }
}
