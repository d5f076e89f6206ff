//! HTTP server for the metrics. Its clients are strangers: each connection has one request and a time limit, and there
//! is a limit for connections.

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::CONTENT_TYPE;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::io;
use std::net::TcpListener;
use std::sync::mpsc::Sender;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::AbortHandle;

/// Maximum number of connections. With more, the oldest one is closed.
const MAX_CONNECTIONS: usize = 64;

/// Timeout for a whole connection. The daemon may take several seconds for its replies.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(20);

/// Pause after a connection could not be accepted, for example because there are too many open files.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Request for a page. Its HTTP status and its text are sent through the channel.
pub(crate) type PageRequest = (Uri, oneshot::Sender<(StatusCode, String)>);

/// Serves pages until the process ends, on the calling thread. `pages` receives each request that only reads.
pub(crate) fn serve_pages(
    listener: TcpListener,
    content_type: &'static str,
    pages: &Sender<PageRequest>,
) -> io::Result<()> {
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let listener = tokio::net::TcpListener::from_std(listener)?;
        let mut connections: VecDeque<AbortHandle> = VecDeque::new();
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                tokio::time::sleep(ACCEPT_PAUSE).await;
                continue;
            };
            let pages = pages.clone();
            let reply = service_fn(move |request: Request<Incoming>| {
                let (sender, page) = oneshot::channel();
                let is_sent = request.method().is_safe() && pages.send((request.uri().clone(), sender)).is_ok();
                async move {
                    let page = if is_sent { page.await.ok() } else { None };
                    let (status, text) = page.unwrap_or((StatusCode::METHOD_NOT_ALLOWED, String::new()));
                    let reply = Response::builder().status(status).header(CONTENT_TYPE, content_type);
                    Ok::<_, Infallible>(reply.body(Full::new(Bytes::from(text))).expect("the header is valid"))
                }
            });
            let connection = http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), reply);
            connections.retain(|connection| !connection.is_finished());
            if connections.len() >= MAX_CONNECTIONS
                && let Some(oldest) = connections.pop_front()
            {
                oldest.abort();
            }
            // An error means that the client closed the connection, or sent something else than HTTP.
            let task = tokio::spawn(async move { drop(tokio::time::timeout(CONNECTION_TIMEOUT, connection).await) });
            connections.push_back(task.abort_handle());
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};
    use std::net::TcpStream;
    use std::sync::mpsc::channel;

    #[test]
    fn clients_that_read_nothing_do_not_delay_others() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let (sender, pages) = channel::<PageRequest>();
        std::thread::spawn(move || serve_pages(listener, "text/plain", &sender));
        std::thread::spawn(move || {
            pages.iter().for_each(|(_, page)| drop(page.send((StatusCode::OK, "x".repeat(1 << 20)))))
        });
        let request = |path: &str| format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n");
        let connect = |count: usize| {
            let mut stream = TcpStream::connect(address).unwrap();
            stream.write_all(request("/metrics").repeat(count).as_bytes()).unwrap();
            stream
        };
        let silent: Vec<TcpStream> = (0..2 * MAX_CONNECTIONS).map(|count| connect(count % 3 * 100)).collect();
        let mut stream = connect(1);
        stream.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
        let mut reply = String::new();
        stream.read_to_string(&mut reply).unwrap();
        assert!(reply.starts_with("HTTP/1.1 200") && reply.len() > 1 << 20, "{}", reply.len());
        drop(silent);
        let mut stream = TcpStream::connect(address).unwrap();
        stream.write_all(request("/metrics").replace("GET", "POST").as_bytes()).unwrap();
        let mut reply = String::new();
        stream.read_to_string(&mut reply).unwrap();
        assert!(reply.starts_with("HTTP/1.1 405"), "{reply}");
    }
}
