//! Text form of an explanation: the decision, the first obstacle, remedies, then the scores by node.

use super::{Explanation, NodeEvaluation, PartExplanation, Remedy, ScoreReason};
use config::Score;
use std::fmt;

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, part) in self.parts.iter().enumerate() {
            if at > 0 {
                writeln!(f)?;
            }
            write!(f, "{part}")?;
        }
        Ok(())
    }
}

impl fmt::Display for PartExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}: {}", self.resource, self.decision)?;
        if let Some(block) = &self.block {
            writeln!(f, "  {}", block.because)?;
            for line in &block.each {
                writeln!(f, "    {line}")?;
            }
            match block.remedies.len() {
                0 => {}
                1 => writeln!(f, "  to change that")?,
                _ => writeln!(f, "  to change that, one of these")?,
            }
            let mut last = "";
            for Remedy { command, effect } in &block.remedies {
                if command == last {
                    writeln!(f, "      or {effect}")?;
                } else {
                    writeln!(f, "    {command}\n      {effect}")?;
                }
                last = command;
            }
        }
        if !self.nodes.is_empty() {
            writeln!(f, "  node by node")?;
        }
        for node in &self.nodes {
            write!(f, "{node}")?;
        }
        Ok(())
    }
}

impl fmt::Display for NodeEvaluation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let score = match self.score {
            None => "no constraint allows it".to_string(),
            Some(score) if score.is_never() && self.unusable.is_some() => "cannot be used".to_string(),
            Some(score) if score.is_never() => match &self.until {
                Some(until) => format!("not allowed {until}"),
                None => "not allowed".to_string(),
            },
            Some(score) if self.unusable.is_some() => format!("cannot be used; would score {score}"),
            Some(score) => format!("score {score}"),
        };
        let mark = match (self.chosen, self.runs, &self.unusable) {
            (true, true, _) if self.held => "  <- must stop here",
            (true, false, _) if self.held => "  <- starts here once it can",
            (true, true, _) => "  <- stays here",
            (true, false, _) => "  <- will run here",
            (false, true, Some(_)) => "  <- last known here",
            (false, true, None) if self.has_failed => "  <- may still run here",
            (false, true, None) => "  <- runs here now",
            (false, false, _) => "",
        };
        writeln!(f, "    {}: {score}{mark}", self.node)?;
        if let Some(unusable) = &self.unusable {
            writeln!(f, "                 {}", unusable.because)?;
        }
        self.spoke.iter().try_for_each(|point| write!(f, "{point}"))?;
        if let Some(promotion) = &self.promotion {
            match promotion.score {
                score if score < Score::ZERO => writeln!(f, "      must not be promoted here")?,
                score => writeln!(f, "      promotion score here: {score}")?,
            }
            promotion.spoke.iter().try_for_each(|point| write!(f, "{point}"))?;
        }
        Ok(())
    }
}

impl fmt::Display for ScoreReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let score = match self.score {
            score if score.is_never() => "ruled out".to_string(),
            score if score > Score::ZERO && !score.is_mandatory() => format!("+{score}"),
            score => score.to_string(),
        };
        writeln!(f, "      {score:>9}  {}", self.words)
    }
}
