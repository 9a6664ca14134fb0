import{e as o,f as r,g as m}from"./part-AMDHKU5X.js";import"./part-U2VPRJIP.js";export{r as setNotifications,o as showNotification,m as useNotifications};
