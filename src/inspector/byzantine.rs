//! The Byzantine section of the node panel. Shows which peers each twin of a Byzantine node talks
//! to, and lets the user make the node equivocate.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::{ClientId, NodeId, Peer, Peers};
use quorate_core::{key, say};
use quorate_run::view_model::{NodeDetail, Stage};
use quorate_session::Intent;
use quorate_sim::action::Action;
use quorate_sim::byzantine;
use yew::prelude::*;

use crate::context::{Button, use_page};
use crate::widgets::peer_name;

#[derive(PartialEq, Properties)]
pub struct LiesProps {
    pub detail: NodeDetail,
    pub stage: std::rc::Rc<Stage>,
}

#[component]
pub fn Lies(props: &LiesProps) -> Html {
    let lang = use_page().lang;
    let (node, stage) = (props.detail.id, &props.stage);
    let (nodes, clients) = (stage.nodes.len() as u8, stage.clients.len() as u8);
    let chosen = use_state(|| byzantine::half(node, nodes, clients));
    let others = (0..nodes).map(NodeId).filter(|other| *other != node);
    let others = others.map(Peer::Node);
    let peers = others.chain((0..clients).map(|client| Peer::Client(ClientId(client))));
    let peer = |peer: Peer| {
        let is_chosen = chosen.contains(peer);
        let onclick = {
            let chosen = chosen.clone();
            Callback::from(move |_: MouseEvent| {
                chosen.set(match is_chosen {
                    true => chosen.without(peer),
                    false => chosen.with(peer),
                });
            })
        };
        html! {
            <button key={peer.short()} type="button" class="tiny" aria-label={peer_name(peer, lang)}
                aria-pressed={is_chosen.to_string()} {onclick}>
                { peer.short() }
            </button>
        }
    };
    let lies = !props.detail.stories.is_empty();
    html! {
        <section class="lies">
            if lies {
                <dl data-testid="stories">
                    for (at, (to, face)) in props.detail.stories.iter().enumerate() {
                        <div key={at} class={classes!("field", story_class(at))}>
                            <dt>{ render(&say!("node.told", to = names(*to, lang).as_str()), lang) }</dt>
                            <dd>
                                { render(&face.role, lang) }
                                { face.caption.iter().map(|say| format!(" · {}", render(say, lang))).collect::<String>() }
                            </dd>
                        </div>
                    }
                </dl>
            }
            <details data-testid="lies">
                <summary>{ t(lang, if lies { key!("node.lie_more") } else { key!("node.lie") }) }</summary>
                <p class="soft small-text">{ t(lang, key!("node.lie_hint")) }</p>
                <div class="actions">{ for peers.map(peer) }</div>
                <div class="actions">
                    <Button id="lie" class="danger" wants={Intent::Act(Action::Lie { node, to: *chosen })}>
                        { t(lang, key!("node.lie")) }
                    </Button>
                </div>
            </details>
        </section>
    }
}

/// Returns the CSS class that colors a twin, here and on its links.
pub fn story_class(story: usize) -> &'static str {
    ["story-1", "story-2", "story-3"][story % 3]
}

fn names(peers: Peers, lang: Lang) -> String {
    let names: Vec<String> = peers.iter().map(Peer::short).collect();
    names.join(match lang {
        Lang::En => ", ",
        Lang::Zh => "、",
    })
}
