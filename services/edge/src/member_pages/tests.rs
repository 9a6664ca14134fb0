use super::*;

#[tokio::test(start_paused = true)]
async fn a_page_is_shared_until_an_entry_and_in_a_large_group_despite_joins() {
    let (pages, request) = (MemberPages::default(), GetMembers::default());
    let page = |seq, version, members| {
        let head = Head {
            seq,
            version,
            ..Head::default()
        };
        pages.page(&request, &head, members)
    };
    let large = limits::LARGE_GROUP + 1;
    let first = page(1, 1, 300);
    assert!(Arc::ptr_eq(&first, &page(1, 1, 300)));
    let joined = page(1, 2, 301);
    assert!(!Arc::ptr_eq(&first, &joined));
    assert!(Arc::ptr_eq(&joined, &page(1, 3, large)));
    let banned = page(2, 4, large);
    assert!(!Arc::ptr_eq(&joined, &banned));
    tokio::time::advance(limits::room::MEMBER_PAGE_AGE).await;
    assert!(!Arc::ptr_eq(&banned, &page(2, 4, large)));
}

#[tokio::test(start_paused = true)]
async fn the_number_of_pages_is_bounded() {
    let pages = MemberPages::default();
    for limit in 0..500 {
        let request = GetMembers {
            limit,
            ..GetMembers::default()
        };
        pages.page(&request, &Head::default(), 300);
    }
    assert_eq!(pages.0.lock().len(), limits::room::MEMBER_PAGES);
}
