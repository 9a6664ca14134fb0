//! The crate as one function from bytes to bytes, for `client-sdk/web/wasm/keys.ts`. A request has
//! the name of a call, a seed, and the arguments.

use mls_rs_codec::MlsDecode;

use crate::codec::{Key, encode};
use crate::conversation::Conversation;
use crate::device::{Device, read_link};
use crate::error::{Error, Result};
use crate::sealing::{Header, Sealed, open_reaction, seal_reaction};

struct Arguments<'a>(&'a [u8]);

impl Arguments<'_> {
    fn take<T: MlsDecode>(&mut self) -> Result<T> {
        T::mls_decode(&mut self.0).map_err(|_| Error::Invalid)
    }

    fn bytes(&mut self) -> Result<Vec<u8>> {
        mls_rs_codec::byte_vec::mls_decode(&mut self.0).map_err(|_| Error::Invalid)
    }

    fn text(&mut self) -> Result<String> {
        self.take()
    }

    fn conversation(&mut self) -> Result<Conversation> {
        Conversation::load(&self.bytes()?)
    }
}

/// Answers with 0 and the result, or with 1, the code of an error and its text.
pub(crate) fn answer(request: &[u8]) -> Vec<u8> {
    match call(&mut Arguments(request)) {
        Ok(result) => [&[0], &result[..]].concat(),
        Err(error) => encode(&(1_u8, (error.code(), error.to_string()))),
    }
}

fn call(args: &mut Arguments<'_>) -> Result<Vec<u8>> {
    let (name, seed) = (args.text()?, args.take()?);
    Ok(match name.as_str() {
        "newDevice" => encode(&Device::new(args.take()?, args.take()?, seed).save()),
        "newConversation" => encode(&Conversation::new(args.take()?).save()),
        "describe" => {
            let conversation = args.conversation()?;
            encode(&(
                (conversation.number(), conversation.key()),
                (
                    conversation.readers(),
                    conversation.known_readers().to_vec(),
                ),
            ))
        }
        "readLink" => encode(&read_link(&args.text()?)?),
        "sealReaction" => encode(&seal_reaction(&args.take()?, args.take()?, &args.text()?)?),
        "openReaction" => encode(&open_reaction(&args.take()?, args.take()?, &args.text()?)?),
        name => ask_device(name, Device::load(&args.bytes()?, seed)?, args)?,
    })
}

fn ask_device(name: &str, mut device: Device, args: &mut Arguments<'_>) -> Result<Vec<u8>> {
    Ok(match name {
        "status" => encode(&device.status()),
        "drawRecoveryKey" => encode(&device.draw_recovery_key()),
        "approveLink" => encode(&device.approve_link(&args.text()?, &args.take()?)?),
        "endDevice" => encode(&device.end_device(args.take()?, &args.take()?)?),
        "contact" => encode(&device.contact(args.take()?)),
        "follow" => {
            let mut conversation = args.conversation()?;
            let changes = conversation.follow(&device, &args.take()?);
            encode(&((conversation.save(), conversation.key()), changes))
        }
        "seal" => encode(&args.conversation()?.seal(
            &device,
            &args.take()?,
            &args.bytes()?,
            args.take()?,
        )?),
        "openCopy" => encode(&device.open_copy(args.take()?, args.take()?, &args.bytes()?)?),
        "open" => {
            let mut results = Vec::new();
            for (key, (header, sealed)) in args.take::<Vec<(Key, (Header, Sealed))>>()? {
                results.extend(match device.open(&key, &header, &sealed) {
                    Ok(opened) => encode(&(0_u8, opened)),
                    Err(error) => encode(&(1_u8, error.code())),
                });
            }
            encode(&results)
        }
        "sealDraft" => encode(&device.seal_draft(args.take()?, &args.bytes()?)?),
        "openDraft" => encode(&device.open_draft(args.take()?, &args.bytes()?)?),
        name => {
            let result = change_device(name, &mut device, args)?;
            [encode(&device.save()), result].concat()
        }
    })
}

fn change_device(name: &str, device: &mut Device, args: &mut Arguments<'_>) -> Result<Vec<u8>> {
    Ok(match name {
        "refresh" => encode(&device.refresh(&args.take()?, &args.take()?)?),
        "createKeys" => encode(&device.create_keys(
            &args.take()?,
            &args.take()?,
            args.take()?,
            &args.text()?,
        )?),
        "newRecoveryKey" => encode(&device.new_recovery_key(&args.take()?, &args.text()?)?),
        "finishKeyChange" => {
            device.finish_key_change();
            Vec::new()
        }
        "recover" => encode(&device.recover(&args.take()?, &args.text()?, &args.take()?)?),
        "linkRequest" => encode(&device.link_request(&args.take()?)?),
        "seeDevices" => encode(&device.see_devices(args.take()?, &args.bytes()?)?),
        "confirm" => {
            device.confirm(args.take()?, &args.text()?, args.take()?)?;
            Vec::new()
        }
        "next" => {
            let mut conversation = args.conversation()?;
            let next = conversation.next(device, &args.take()?)?;
            encode(&((conversation.save(), conversation.key()), next))
        }
        _ => return Err(Error::Invalid),
    })
}

#[cfg(target_arch = "wasm32")]
#[expect(unsafe_code, reason = "exports need fixed names")]
mod exports {
    use std::cell::RefCell;

    thread_local!(static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) });

    /// Gives the buffer this length, and returns its address.
    #[unsafe(no_mangle)]
    extern "C" fn keys_buffer(length: usize) -> *mut u8 {
        BUFFER.with_borrow_mut(|buffer| {
            buffer.resize(length, 0);
            buffer.as_mut_ptr()
        })
    }

    /// Replaces the request in the buffer with its answer, and returns the length of that.
    #[unsafe(no_mangle)]
    extern "C" fn keys_call() -> usize {
        BUFFER.with_borrow_mut(|buffer| {
            *buffer = super::answer(buffer);
            buffer.len()
        })
    }
}
