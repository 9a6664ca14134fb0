import{e as o,f as r,g as m}from"./part-AY7OVV4K.js";import"./part-B52IB6VL.js";export{r as setNotifications,o as showNotification,m as useNotifications};
