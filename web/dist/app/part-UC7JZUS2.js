import{c as o,d as r,e as m,f as p}from"./part-QBNFMTKV.js";import"./part-DELD2KH4.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
