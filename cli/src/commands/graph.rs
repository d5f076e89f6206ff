//! `paceline graph`: draws resources, and the constraints between them.

use super::Context;
use super::source::SituationSource;
use client::Failure;
use screens::picture::Picture;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Format of the picture
    #[arg(long, value_enum, default_value_t)]
    format: PictureFormat,
    /// Print JSON
    #[arg(long, conflicts_with = "format")]
    json: bool,
    #[command(flatten)]
    source: SituationSource,
}

#[derive(Clone, Copy, Debug, Default, clap::ValueEnum)]
enum PictureFormat {
    /// Picture for browsers
    #[default]
    Svg,
    /// Input for Graphviz
    Dot,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let picture = Picture::new(&args.source.situation(context)?);
    context.output.json_or_text(args.json, &picture.to_json(), || match args.format {
        PictureFormat::Svg => picture.to_svg(),
        PictureFormat::Dot => picture.to_dot(),
    });
    Ok(())
}
