"""What the parts and the checks share: processes, servers, results and the page."""
